package io.raftmq.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.ConsumeResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.messaging.Message;
import org.springframework.messaging.handler.annotation.Header;
import org.springframework.messaging.handler.annotation.Headers;
import org.springframework.messaging.handler.annotation.Payload;
import org.springframework.messaging.handler.annotation.SendTo;
import org.springframework.messaging.support.MessageBuilder;

class SpringMessagesTest {
    private static final Order ORDER = new Order("a", 100);

    private final FakeClient fake = new FakeClient();
    private final Shop shop = new Shop();
    private final ApplicationContextRunner runner = fake.runner().withBean(Shop.class, () -> shop);

    record Order(String id, int cents) {}

    static class Shop {
        final List<Object> seen = new ArrayList<>();

        @RaftMqListener(topics = "orders", group = "forward")
        @SendTo("copies")
        Message<Order> forward(Message<Order> message) {
            seen.add(message.getPayload());
            return message;
        }

        @RaftMqListener(topics = "orders", group = "headers")
        void headers(
                @Payload Order order,
                @Header int floor,
                @Header(RaftMqHeaders.KEYS) List<String> keys,
                @Header(name = "city", defaultValue = "Bern") String city,
                @Header Optional<String> coupon,
                @Headers Map<String, Object> all) {
            seen.addAll(List.of(order, floor, keys, city, coupon, all.get(RaftMqHeaders.RECEIVED_OFFSET)));
        }

        @RaftMqListener(topics = "orders", group = "list")
        void list(List<Order> orders) {
            seen.add(orders);
        }

        @RaftMqListener(topics = "orders", group = "array")
        void array(Order[] orders) {
            seen.add(List.of(orders));
        }

        @RaftMqListener(topics = "orders", group = "raw")
        void raw(Message<?> message) {
            seen.add(message.getPayload());
        }
    }

    private static MessageBuilder<Order> order() {
        return MessageBuilder.withPayload(ORDER)
                .setHeader("TAGS", "paid")
                .setHeader("KEYS", "k1 k2")
                .setHeader("floor", 3);
    }

    @Test
    void aTimerKeyIsSentAndNotForwarded() {
        runner.run(context -> {
            context.getBean(RaftMqTemplate.class)
                    .send(
                            "orders",
                            order().setHeader(RaftMqHeaders.MESSAGE_GROUP, null)
                                    .setHeader(RaftMqHeaders.DELAY, "30m")
                                    .setHeader(RaftMqHeaders.TIMER_KEY, "order-17")
                                    .build());
            assertThat(fake.sent.get(0).properties()).containsEntry("raftmq.timer-key", "order-17");
            assertThat(fake.deliver("forward", fake.sent.get(0))).isEqualTo(ConsumeResult.SUCCESS);
            assertThat(fake.sent.get(1).properties()).doesNotContainKey(RaftMqHeaders.TIMER_KEY);
        });
    }

    @Test
    void headersAreSentAndAForwardedMessageIsNeitherDelayedNorDeduplicated() {
        runner.run(context -> {
            context.getBean(RaftMqTemplate.class)
                    .send(
                            "orders",
                            order().setHeader("DELAY", "2")
                                    .setHeader(RaftMqHeaders.TIME_TO_LIVE, "1h")
                                    .setHeader(RaftMqHeaders.DEDUPE_KEY, "once")
                                    .build());
            var sent = fake.sent.get(0);
            assertThat(sent.delayLevel()).isEqualTo(2);
            assertThat(sent.timeToLive()).hasHours(1);
            assertThat(sent.dedupeKey()).isEqualTo("once");

            assertThat(fake.deliver("forward", sent)).isEqualTo(ConsumeResult.SUCCESS);
            assertThat(shop.seen).containsExactly(ORDER);
            assertThat(fake.sent.get(1))
                    .usingRecursiveComparison()
                    .isEqualTo(context.getBean(RaftMqTemplate.class)
                            .message("copies", ORDER)
                            .tag("paid")
                            .key("k1")
                            .key("k2")
                            .property("floor", "3")
                            .build());
        });
    }

    @Test
    void headersBecomeParameters() {
        runner.run(context -> {
            RaftMqTemplate template = context.getBean(RaftMqTemplate.class);
            Function<MessageBuilder<Order>, ConsumeResult> deliver = message -> fake.deliver(
                    "headers", template.message("orders", message.build()).build());
            assertThat(deliver.apply(order())).isEqualTo(ConsumeResult.SUCCESS);
            assertThat(deliver.apply(order().removeHeader("floor")))
                    .isEqualTo(ConsumeResult.DEAD_LETTER.withNote("the message has no header floor"));
            assertThat(deliver.apply(order().setHeader("floor", "top")).note()).contains("top is not a valid int");
            assertThat(shop.seen).containsExactly(ORDER, 3, List.of("k1", "k2"), "Bern", Optional.empty(), 7L);
        });
    }

    @Test
    void aCollectionTakesAnArrayOrASingleValueAndAnUntypedMessageTakesBytes() {
        runner.run(context -> {
            String json = "{\"id\":\"a\",\"cents\":100}";
            fake.deliver("list", "[" + json + "," + json + "]");
            fake.deliver("list", json);
            fake.deliver("array", json);
            fake.deliver("raw", "x");
            assertThat(shop.seen)
                    .containsExactly(List.of(ORDER, ORDER), List.of(ORDER), List.of(ORDER), new byte[] {'x'});
        });
    }

    @Test
    void whatCannotBeMappedIsNotSent() {
        runner.run(context -> {
            RaftMqTemplate template = context.getBean(RaftMqTemplate.class);
            for (Object payload : List.of(
                    order(),
                    List.of(order().build()),
                    CompletableFuture.completedFuture(ORDER),
                    order().setHeader("order", ORDER).build(),
                    order().setHeader("DELAY", "soon").build())) {
                assertThatThrownBy(() -> template.send("orders", payload)).isInstanceOf(IllegalArgumentException.class);
            }
            assertThat(fake.sent).isEmpty();
        });
    }
}
