package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.PROVIDER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Loops;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.message.Message;

/** Several of RocketMQ's clients of each kind, with default settings. Each sends or receives a message every second. */
final class ClientFleet implements AutoCloseable {
    private static final int CLIENTS = Integer.getInteger("rocketmq.fleet", 4);
    private static final int PAUSE_MS = 1_000;
    private static final String FEED = "feed";
    private static final byte[] BODY = "body".getBytes(UTF_8);

    enum Kind {
        PLAIN,
        FIFO,
        PUSH,
        SIMPLE,
        CLASSIC_SELECTOR,
        CLASSIC_PUSH
    }

    /**
     * @param gapMs the longest time without a message, including the pause between two
     * @param lastFailureMs from the fault to the end of the last failed call; -1 if none failed
     */
    record Stall(long gapMs, long lastFailureMs) {
        Stall worst(Stall other) {
            return new Stall(Math.max(gapMs, other.gapMs), Math.max(lastFailureMs, other.lastFailureMs));
        }
    }

    private final List<AutoCloseable> clients = new ArrayList<>();
    private final List<Meter> meters = new ArrayList<>();
    private final Loops loops = new Loops();
    private final RaftMqClient feeder;

    ClientFleet(Broker broker) {
        feeder = RaftMqClient.connect(broker.bootstrap());
        for (String topic : List.of(FEED, Kind.PLAIN.name(), Kind.FIFO.name())) {
            feeder.admin().createTopic(topic, 3, TopicSettings.defaults());
        }
        var producer = keep(feeder.producer());
        loops.add(PAUSE_MS, count -> {
            var unused = producer.sendAsync(
                    io.raftmq.client.Message.builder(FEED).body(BODY).build());
        });
    }

    void addGrpc(String endpoints) throws Exception {
        ClientConfiguration configuration = ClientSettings.grpc(endpoints).build();
        for (int i = 0; i < CLIENTS; i++) {
            addProducer(configuration, Kind.PLAIN);
            addProducer(configuration, Kind.FIFO);
            addConsumers(configuration, i);
        }
    }

    void addClassic(String nameServer) throws Exception {
        for (int i = 0; i < CLIENTS; i++) {
            DefaultMQProducer producer = new DefaultMQProducer("selector" + i);
            ClientSettings.configure(producer, nameServer);
            producer.start();
            clients.add(producer::shutdown);
            Meter sent = meter(Kind.CLASSIC_SELECTOR);
            repeat(sent, PAUSE_MS, count -> {
                producer.send(
                        new Message(Kind.PLAIN.name(), BODY),
                        (queues, message, key) -> queues.get((int) (count % queues.size())),
                        count);
                sent.succeeded();
            });

            Meter pushed = meter(Kind.CLASSIC_PUSH);
            DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("classic" + i);
            ClientSettings.configure(consumer, nameServer);
            consumer.subscribe(FEED, "*");
            consumer.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
                pushed.succeeded();
                return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
            });
            consumer.start();
            clients.add(consumer::shutdown);
        }
    }

    /** Injects a fault, and prints and returns the worst stall of each kind of client. */
    Map<Kind, Stall> measure(String name, Duration duration, Runnable fault) throws InterruptedException {
        meters.forEach(Meter::reset);
        fault.run();
        Thread.sleep(duration.toMillis());
        Map<Kind, Stall> worst = new EnumMap<>(Kind.class);
        meters.forEach(meter -> worst.merge(meter.kind, meter.read(), Stall::worst));
        System.out.println("stalls, " + name + ": " + worst);
        return worst;
    }

    private void addProducer(ClientConfiguration configuration, Kind kind) throws Exception {
        var producer = keep(PROVIDER.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(kind.name())
                .build());
        Meter meter = meter(kind);
        repeat(meter, PAUSE_MS, count -> {
            var message = PROVIDER.newMessageBuilder().setTopic(kind.name()).setBody(BODY);
            producer.send((kind == Kind.FIFO ? message.setMessageGroup("group" + count) : message).build());
            meter.succeeded();
        });
    }

    private void addConsumers(ClientConfiguration configuration, int number) throws Exception {
        Meter pushed = meter(Kind.PUSH);
        keep(PROVIDER.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup("push" + number)
                .setSubscriptionExpressions(Map.of(FEED, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    pushed.succeeded();
                    return ConsumeResult.SUCCESS;
                })
                .build());
        var simple = keep(PROVIDER.newSimpleConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup("simple" + number)
                .setAwaitDuration(Duration.ofSeconds(5))
                .setSubscriptionExpressions(Map.of(FEED, FilterExpression.SUB_ALL))
                .build());
        Meter received = meter(Kind.SIMPLE);
        repeat(received, 100, count -> {
            for (var message : simple.receive(32, Fixture.LONG)) {
                simple.ack(message);
                received.succeeded();
            }
        });
    }

    private void repeat(Meter meter, long pauseMs, Loops.Step step) {
        loops.add(pauseMs, count -> {
            try {
                step.run(count);
            } catch (Exception e) {
                System.out.println(meter.kind + " failed: " + e);
                meter.failed();
            }
        });
    }

    private Meter meter(Kind kind) {
        Meter meter = new Meter(kind);
        meters.add(meter);
        return meter;
    }

    private <C extends AutoCloseable> C keep(C client) {
        clients.add(client);
        return client;
    }

    @Override
    public void close() throws Exception {
        try (feeder) {
            loops.close();
            Fixture.closeTogether(clients);
        }
    }

    private static final class Meter {
        private final Kind kind;
        private long startMs;
        private long lastSuccessMs;
        private long gapMs;
        private long lastFailureMs;

        Meter(Kind kind) {
            this.kind = kind;
        }

        synchronized void reset() {
            startMs = System.currentTimeMillis();
            lastSuccessMs = startMs;
            gapMs = 0;
            lastFailureMs = -1;
        }

        synchronized void succeeded() {
            gapMs = read().gapMs();
            lastSuccessMs = System.currentTimeMillis();
        }

        synchronized void failed() {
            lastFailureMs = System.currentTimeMillis() - startMs;
        }

        synchronized Stall read() {
            return new Stall(Math.max(gapMs, System.currentTimeMillis() - lastSuccessMs), lastFailureMs);
        }
    }
}
