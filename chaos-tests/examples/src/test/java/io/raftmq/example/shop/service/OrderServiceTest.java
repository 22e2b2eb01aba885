package io.raftmq.example.shop.service;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import io.raftmq.example.shop.model.Checkout;
import io.raftmq.example.shop.model.Json;
import io.raftmq.example.shop.model.Payment;
import io.raftmq.example.shop.model.Plan;
import io.raftmq.example.shop.model.Reservation;
import io.raftmq.example.shop.model.ShopTopics;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrderServiceTest {
    private final List<MessageListener> listeners = new ArrayList<>();
    /** The topic and key of each pending timer. */
    private final List<List<?>> timers = new ArrayList<>();

    @Test
    void aPaymentCancelsOnlyItsOrdersDeadline(@TempDir Path dir) throws Exception {
        Plan plan = new Plan(1, 2);
        try (var unused = new OrderService(fake(RaftMqClient.class), dir.resolve("orders"), plan)) {
            for (Checkout checkout : plan.checkouts()) {
                deliver(ShopTopics.CHECKOUTS, checkout);
            }
            deliver(ShopTopics.RESERVATIONS, new Reservation("order-00001", true));
            assertThat(timers).hasSize(2);

            deliver(ShopTopics.PAYMENTS, new Payment("order-00001", 1));
            assertThat(timers).containsExactly(List.of(ShopTopics.DEADLINES, "order-00002"));
        }
    }

    @Test
    void aSoldOutOrderKeepsNoDeadlineEvenIfItsCheckoutIsRedelivered(@TempDir Path dir) throws Exception {
        Plan plan = new Plan(1, 1);
        try (var unused = new OrderService(fake(RaftMqClient.class), dir.resolve("orders"), plan)) {
            deliver(ShopTopics.CHECKOUTS, plan.checkouts().get(0));
            deliver(ShopTopics.RESERVATIONS, new Reservation("order-00001", false));
            assertThat(timers).isEmpty();

            deliver(ShopTopics.CHECKOUTS, plan.checkouts().get(0));
            assertThat(timers).isEmpty();
        }
    }

    private void deliver(String topic, Record event) {
        byte[] body = Json.write(event).getBytes(UTF_8);
        listeners
                .get(0)
                .onMessage(new MessageView(
                        new MessageId(1, 0, 0, false),
                        topic,
                        body,
                        null,
                        List.of(),
                        Map.of(),
                        null,
                        null,
                        0,
                        0,
                        Instant.EPOCH,
                        null,
                        Instant.EPOCH,
                        1,
                        null));
    }

    /** The client and its parts only keep the listeners and timers. */
    private <T> T fake(Class<T> type) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (proxy, method, args) -> {
            if (method.getName().equals("cancelTimers")) {
                return timers.remove(List.of(args)) ? 1L : 0L;
            } else if (method.getName().equals("pushConsumer")) {
                listeners.add((MessageListener) args[1]);
            } else if (method.getName().equals("send") && args[0] instanceof Message sent && sent.timerKey() != null) {
                timers.add(List.of(sent.topic(), sent.timerKey()));
            }
            return method.getReturnType().isInterface() ? fake(method.getReturnType()) : null;
        }));
    }
}
