package io.raftmq.example.spring;

import org.apache.rocketmq.spring.annotation.RocketMQMessageListener;
import org.apache.rocketmq.spring.core.RocketMQListener;
import org.springframework.stereotype.Component;

/** Receives the orders whose transactions committed. */
@Component
@RocketMQMessageListener(topic = "shop-orders", selectorExpression = "placed", consumerGroup = "shop-billing")
class Billing implements RocketMQListener<Order> {
    private final Journal journal;

    Billing(Journal journal) {
        this.journal = journal;
    }

    @Override
    public void onMessage(Order order) {
        journal.add(new OrderEvent(order.id(), "billed " + order.totalCents() + " cents"));
    }
}
