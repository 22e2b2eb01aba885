package io.raftmq.example.shop.service;

import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.example.shop.model.Charge;
import io.raftmq.example.shop.model.Deadline;
import io.raftmq.example.shop.model.Json;
import io.raftmq.example.shop.model.Parcel;
import io.raftmq.example.shop.model.Refund;
import io.raftmq.example.shop.model.ShopTopics;
import io.raftmq.example.shop.model.StockOrder;
import io.raftmq.example.shop.model.StockOrder.Action;
import io.raftmq.example.shop.service.Orders.Order;
import java.time.Duration;

/**
 * What the order service tells the others. Each method returns when the cluster has the message, and may be called again: a dedupe key
 * makes it one message.
 */
final class OrderOutbox implements AutoCloseable {
    private final Producer producer;
    private final Admin admin;

    OrderOutbox(Producer producer, Admin admin) {
        this.producer = producer;
        this.admin = admin;
    }

    /** One message group an order: stock hears of it in the order in which it was said. */
    void tellStock(Order order, Action action) {
        StockOrder what = new StockOrder(order.id(), action, order.checkout().units());
        send(about(ShopTopics.STOCK_ORDERS, order.id())
                .messageGroup(order.id())
                .dedupeKey(order.id() + "/" + action)
                .tag(action.name())
                .body(Json.write(what)));
    }

    /** A repeat replaces the pending deadline, because it has the same timer key. */
    void remindOfDeadline(Order order, Duration timeToPay) {
        send(about(ShopTopics.DEADLINES, order.id())
                .delay(timeToPay)
                .timerKey(order.id())
                .body(Json.write(new Deadline(order.id()))));
    }

    /** A deadline that has already fired finds the order paid or closed. */
    void cancelDeadline(Order order) {
        admin.cancelTimers(ShopTopics.DEADLINES, order.id());
    }

    /** Long after the time to pay nobody asks the customer any more: the message goes nowhere then. */
    void charge(Order order, Duration timeToPay) {
        send(about(ShopTopics.CHARGES, order.id())
                .dedupeKey(order.id())
                .timeToLive(timeToPay.multipliedBy(3).dividedBy(2))
                .body(Json.write(new Charge(order.id(), order.customer(), order.cents()))));
    }

    void refund(Order order, long cents) {
        send(about(ShopTopics.REFUNDS, order.id())
                .dedupeKey(order.id())
                .body(Json.write(new Refund(order.id(), order.customer(), cents))));
    }

    /** To delivery, and to stock, which are two groups of one topic. */
    void ship(Order order) {
        ship(new Parcel(order.id(), order.customer(), order.checkout().units(), false), order.id());
    }

    /** The same parcel, to the right address now. */
    void shipAgain(Parcel parcel) {
        ship(new Parcel(parcel.order(), parcel.customer(), parcel.units(), true), parcel.order() + "/corrected");
    }

    private void ship(Parcel parcel, String dedupeKey) {
        send(about(ShopTopics.PARCELS, parcel.order())
                .messageGroup(parcel.customer())
                .dedupeKey(dedupeKey)
                .body(Json.write(parcel)));
    }

    private static Message.Builder about(String topic, String order) {
        return Message.builder(topic).key(order);
    }

    private void send(Message.Builder message) {
        producer.send(message.build());
    }

    @Override
    public void close() {
        producer.close();
    }
}
