package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.Fixture.PROVIDER;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.raftmq.client.ConsumeResult;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Loops;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.listener.ConsumeConcurrentlyStatus;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerConcurrently;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.common.consumer.ConsumeFromWhere;
import org.apache.rocketmq.common.message.Message;

/** A plain and an ordered stream from each of the three clients, and their consumer groups. All clients list both sites. */
final class SwitchTraffic implements AutoCloseable {
    static final String TOPIC = "orders";

    private static final int PAUSE_MS = 100;
    private static final String NATIVE_FIFO = "native-fifo";
    private static final String GRPC_FIFO = "grpc-fifo";
    private static final String SELECTOR = "classic-selector";

    private final SwitchLedger ledger;
    private final List<AutoCloseable> clients = new ArrayList<>();
    private final Loops sends = new Loops();

    private interface Sender {
        void send(byte[] body) throws Exception;
    }

    SwitchTraffic(SwitchLedger ledger) {
        this.ledger = ledger;
    }

    void start(Broker broker, RaftMqClient client) throws Exception {
        startGrpc(broker); // first, since its group starts at the end of the topic
        startClassic(broker);
        startNative(client);
    }

    /** Throws if a send has failed. */
    void stopSending() throws Exception {
        sends.close();
    }

    private void startGrpc(Broker broker) throws Exception {
        var configuration =
                ClientSettings.grpc(String.join(";", broker.values("grpc"))).build();
        Consumer<String> listener = ledger.addGroup("grpc", NATIVE_FIFO, GRPC_FIFO);
        clients.add(PROVIDER.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup("grpc")
                .setSubscriptionExpressions(Map.of(TOPIC, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    listener.accept(Fixture.body(message));
                    return org.apache.rocketmq.client.apis.consumer.ConsumeResult.SUCCESS;
                })
                .build());
        var producer = PROVIDER.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(TOPIC)
                .build();
        clients.add(producer);
        keepSending(
                "grpc",
                body -> producer.send(PROVIDER.newMessageBuilder()
                        .setTopic(TOPIC)
                        .setBody(body)
                        .build()));
        keepSending(
                GRPC_FIFO,
                body -> producer.send(PROVIDER.newMessageBuilder()
                        .setTopic(TOPIC)
                        .setMessageGroup(GRPC_FIFO)
                        .setBody(body)
                        .build()));
    }

    private void startClassic(Broker broker) throws Exception {
        DefaultMQPushConsumer concurrent = new DefaultMQPushConsumer("classic");
        Consumer<String> inAnyOrder = ledger.addGroup("classic");
        concurrent.registerMessageListener((MessageListenerConcurrently) (messages, context) -> {
            messages.forEach(message -> inAnyOrder.accept(new String(message.getBody(), UTF_8)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        DefaultMQPushConsumer orderly = new DefaultMQPushConsumer("orderly");
        Consumer<String> inOrder = ledger.addGroup("orderly", NATIVE_FIFO, GRPC_FIFO, SELECTOR);
        orderly.registerMessageListener((MessageListenerOrderly) (messages, context) -> {
            messages.forEach(message -> inOrder.accept(new String(message.getBody(), UTF_8)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        DefaultMQProducer producer = new DefaultMQProducer("switch_producers");
        for (var client : List.of(concurrent, orderly, producer)) {
            ClientSettings.configure(client, broker.nameServers());
            client.setPollNameServerInterval(1_000);
            client.setHeartbeatBrokerInterval(3_000);
        }
        for (var consumer : List.of(concurrent, orderly)) {
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
            consumer.subscribe(TOPIC, "*");
            consumer.start();
            clients.add(consumer::shutdown);
        }
        producer.start();
        clients.add(producer::shutdown);
        keepSending("classic", body -> producer.send(new Message(TOPIC, body)));
        // The last queue would be another one if a route omitted or reordered any.
        keepSending(
                SELECTOR,
                body -> producer.send(
                        new Message(TOPIC, body), (queues, message, key) -> queues.get(queues.size() - 1), SELECTOR));
    }

    private void startNative(RaftMqClient client) {
        Consumer<String> listener = ledger.addGroup("native", NATIVE_FIFO, GRPC_FIFO);
        var consumer = client.pushConsumer(
                PushConsumerOptions.builder("native")
                        .subscribe(TOPIC)
                        .startFrom(StartFrom.earliest())
                        .build(),
                message -> {
                    listener.accept(message.bodyAsString());
                    return ConsumeResult.SUCCESS;
                });
        clients.add(consumer);
        consumer.start();
        var producer = client.producer();
        clients.add(producer);
        keepSending(
                "native",
                body -> producer.send(
                        io.raftmq.client.Message.builder(TOPIC).body(body).build()));
        keepSending(
                NATIVE_FIFO,
                body -> producer.send(io.raftmq.client.Message.builder(TOPIC)
                        .messageGroup(NATIVE_FIFO)
                        .body(body)
                        .build()));
    }

    private void keepSending(String stream, Sender sender) {
        ledger.addStream(stream);
        sends.add(PAUSE_MS, count -> {
            String body = stream + ":" + count;
            sender.send(body.getBytes(UTF_8));
            ledger.acknowledged(stream, body);
        });
    }

    @Override
    public void close() throws Exception {
        try {
            sends.close();
        } finally {
            Fixture.closeTogether(clients);
        }
    }
}
