package io.raftmq.rocketmq.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.rocketmq.Broker;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.MessageConst;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.stream.function.StreamBridge;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

/** A Spring Cloud Stream application on Spring Cloud Alibaba's RocketMQ binder. Its bindings are in application.properties. */
class BinderTest {
    private static final String RUN = Long.toString(System.currentTimeMillis(), 36);
    private static final int PARTITIONS = 3;
    private static final BlockingQueue<Message<Order>> BILLED = new LinkedBlockingQueue<>();
    private static final BlockingQueue<Message<Step>> TRACKED = new LinkedBlockingQueue<>();

    private static ConfigurableApplicationContext application;
    private static StreamBridge bridge;

    record Order(String id, int cents) {}

    record Step(int parcel, int number) {}

    @BeforeAll
    static void start() throws Exception {
        String nameServers = Broker.shared().nameServers();
        application = SpringApplication.run(
                Application.class,
                "--spring.cloud.stream.rocketmq.binder.name-server=" + nameServers,
                "--run=" + RUN,
                "--write-queues=" + createTopic(nameServers, "steps-" + RUN));
        bridge = application.getBean(StreamBridge.class);
    }

    @AfterAll
    static void stop() {
        if (application != null) {
            application.close();
        }
    }

    @Test
    void aFunctionReceivesItsTagWithPayloadAndHeaders() throws Exception {
        send(new Order("o-1", 100), "open");
        send(new Order("o-2", 200), "paid");
        send(new Order("o-3", 300), "paid");

        assertThat(take(BILLED, 2))
                .allSatisfy(message -> assertThat(message.getHeaders())
                        .containsEntry("region", "eu")
                        .containsEntry("ROCKET_KEYS", message.getPayload().id()))
                .extracting(Message::getPayload)
                .containsExactlyInAnyOrder(new Order("o-2", 200), new Order("o-3", 300));
    }

    /** With two broker names the binder counts each partition twice; the keys here reach all of those write queues. */
    @Test
    void aKeyKeepsItsPartitionAndItsOrder() throws Exception {
        int parcels = 2 * PARTITIONS;
        int steps = 4;
        for (int number = 0; number < steps; number++) {
            for (int parcel = 0; parcel < parcels; parcel++) {
                bridge.send(
                        "steps-out-0",
                        MessageBuilder.withPayload(new Step(parcel, number))
                                .setHeader("parcel", parcel)
                                .build());
            }
        }

        int[] expected = new int[parcels];
        for (Message<Step> message : take(TRACKED, parcels * steps)) {
            Step step = message.getPayload();
            assertThat(step.number()).as("parcel %d", step.parcel()).isEqualTo(expected[step.parcel()]++);
            assertThat(message.getHeaders()).containsEntry("ROCKET_MQ_QUEUE_ID", step.parcel() % PARTITIONS);
        }
        assertThat(expected).containsOnly(steps);
    }

    private static void send(Order order, String tag) {
        bridge.send(
                "orders-out-0",
                MessageBuilder.withPayload(order)
                        .setHeader(MessageConst.PROPERTY_TAGS, tag)
                        .setHeader(MessageConst.PROPERTY_KEYS, order.id())
                        .setHeader("region", "eu")
                        .build());
    }

    /** A partitioned binding needs its topic to exist. Returns the number of write queues in the topic's route. */
    private static int createTopic(String nameServers, String topic) throws Exception {
        DefaultMQProducer producer = new DefaultMQProducer("admin-" + RUN);
        producer.setNamesrvAddr(nameServers);
        producer.setMqClientApiTimeout(30_000);
        producer.start();
        try {
            producer.createTopic(producer.getCreateTopicKey(), topic, PARTITIONS, Map.of());
            return producer.fetchPublishMessageQueues(topic).size();
        } finally {
            producer.shutdown();
        }
    }

    private static <T> List<T> take(BlockingQueue<T> queue, int count) throws InterruptedException {
        List<T> taken = new ArrayList<>();
        while (taken.size() < count) {
            T next = queue.poll(2, TimeUnit.MINUTES);
            assertThat(next).as("a message within 2 minutes after %s", taken).isNotNull();
            taken.add(next);
        }
        return taken;
    }

    @EnableAutoConfiguration
    static class Application {
        @Bean
        Consumer<Message<Order>> bill() {
            return BILLED::add;
        }

        @Bean
        Consumer<Message<Step>> track() {
            return TRACKED::add;
        }
    }
}
