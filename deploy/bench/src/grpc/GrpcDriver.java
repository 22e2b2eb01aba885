package peers;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.FutureTask;
import org.apache.rocketmq.client.apis.ClientConfiguration;
import org.apache.rocketmq.client.apis.ClientException;
import org.apache.rocketmq.client.apis.ClientServiceProvider;
import org.apache.rocketmq.client.apis.consumer.ConsumeResult;
import org.apache.rocketmq.client.apis.consumer.FilterExpression;
import org.apache.rocketmq.client.apis.consumer.PushConsumer;
import org.apache.rocketmq.client.apis.consumer.SimpleConsumer;
import org.apache.rocketmq.client.apis.message.Message;
import org.apache.rocketmq.client.apis.message.MessageBuilder;
import org.apache.rocketmq.client.apis.producer.Producer;
import org.apache.rocketmq.client.apis.producer.ProducerBuilder;
import org.apache.rocketmq.client.apis.producer.Transaction;
import org.apache.rocketmq.client.apis.producer.TransactionResolution;

/**
 * RocketMQ's gRPC client, in plaintext and otherwise with its defaults. It has no admin calls, so {@link RocketDriver} manages the
 * topics. Options: endpoints=, groups= (how many receivers topic= will have; without it, receivers rely on a new group reading
 * a young topic from its start), keyed=1, transactional=1, and those of RocketDriver.
 */
public final class GrpcDriver implements Driver {
    private static final ClientServiceProvider PROVIDER = ClientServiceProvider.loadService();
    /** The shortest long poll that RocketMQ's proxy allows. */
    private static final Duration POLL = Duration.ofSeconds(5);
    /** The groups that have a position at the start of topic= and have not consumed yet. */
    private static final Queue<String> UNUSED_GROUPS = new ArrayDeque<>();

    private final Map<String, String> options;
    private final ClientConfiguration configuration;
    private final RocketDriver admin;

    public GrpcDriver(Map<String, String> options) throws Exception {
        this.options = new HashMap<>(options);
        this.options.put("messageType", options.containsKey("transactional") ? "TRANSACTION" : "NORMAL");
        configuration = ClientConfiguration.newBuilder()
                .setEndpoints(options.get("endpoints"))
                .enableSsl(false)
                .build();
        admin = new RocketDriver(this.options);
    }

    @Override
    public void createTopic(String topic, int partitions) throws Exception {
        admin.createTopic(topic, partitions);
        if (topic.equals(options.get("topic"))) {
            startGroups(topic, Integer.parseInt(options.getOrDefault("groups", "0")));
        }
    }

    /** This client cannot ask for a topic's start, so each group polls once while the topic is empty. */
    private void startGroups(String topic, int count) throws Exception {
        List<FutureTask<String>> polls = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            String group = topic + "-" + i;
            FutureTask<String> poll = new FutureTask<>(() -> {
                try (SimpleConsumer consumer = PROVIDER.newSimpleConsumerBuilder()
                        .setClientConfiguration(patient())
                        .setConsumerGroup(group)
                        .setAwaitDuration(POLL)
                        .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                        .build()) {
                    consumer.receive(1, Duration.ofSeconds(30));
                }
                return group;
            });
            new Thread(poll, "start-" + group).start();
            polls.add(poll);
        }
        for (FutureTask<String> poll : polls) {
            UNUSED_GROUPS.add(poll.get());
        }
    }

    /** For the first calls to a cold cluster, which are not measured. */
    private ClientConfiguration patient() {
        return ClientConfiguration.newBuilder()
                .setEndpoints(configuration.getEndpoints())
                .enableSsl(false)
                .setRequestTimeout(Duration.ofSeconds(30))
                .build();
    }

    @Override
    public void deleteTopic(String topic) throws Exception {
        admin.deleteTopic(topic);
    }

    @Override
    public Sender sender(String topic, Map<String, String> opt) throws ClientException {
        ProducerBuilder builder = PROVIDER.newProducerBuilder()
                .setClientConfiguration(configuration)
                .setTopics(topic);
        if (opt.containsKey("transactional")) {
            return transactional(builder.setTransactionChecker(message -> TransactionResolution.COMMIT).build(), topic);
        }
        Producer producer = builder.build();
        return new Sender() {
            @Override
            public void send(byte[] payload, Ack ack) {
                producer.sendAsync(message(topic, payload)).whenComplete((receipt, error) -> ack.done(error));
            }

            @Override
            public void sendAndWait(byte[] payload) throws ClientException {
                producer.send(message(topic, payload));
            }

            @Override
            public void sendTo(int partition, byte[] payload, Ack ack) {
                throw new UnsupportedOperationException("the gRPC client cannot choose a queue");
            }

            @Override
            public void close() {
                closeClient(producer);
            }
        };
    }

    @Override
    public TopicsSender sender(List<String> topics, Map<String, String> opt) throws ClientException {
        // Without setTopics, a route that times out on a cold cluster fails only one send, which is repeated.
        Producer producer = PROVIDER.newProducerBuilder().setClientConfiguration(configuration).build();
        return new TopicsSender(
                (topic, queue, body) -> {
                    if (queue != ANY_QUEUE) {
                        throw new UnsupportedOperationException("the gRPC client cannot choose a queue");
                    }
                    producer.send(PROVIDER.newMessageBuilder().setTopic(topic).setTag(Keys.TAG).setBody(body).build());
                },
                () -> closeClient(producer));
    }

    private Sender transactional(Producer producer, String topic) {
        return new BlockingSender(
                payload -> {
                    Transaction transaction = producer.beginTransaction();
                    producer.send(message(topic, payload), transaction);
                    transaction.commit();
                },
                () -> closeClient(producer));
    }

    private Message message(String topic, byte[] payload) {
        MessageBuilder message = PROVIDER.newMessageBuilder().setTopic(topic).setBody(payload);
        return (options.containsKey("keyed") ? message.setTag(Keys.TAG).setKeys(Keys.next()) : message).build();
    }

    @Override
    public Receiver receiver(String topic, Map<String, String> opt, Sink sink) throws ClientException {
        PushConsumer consumer = PROVIDER.newPushConsumerBuilder()
                .setClientConfiguration(configuration)
                .setConsumerGroup(UNUSED_GROUPS.isEmpty() ? opt.get("group") : UNUSED_GROUPS.remove())
                .setSubscriptionExpressions(Map.of(topic, FilterExpression.SUB_ALL))
                .setMessageListener(message -> {
                    ByteBuffer body = message.getBody();
                    byte[] payload = new byte[body.remaining()];
                    body.get(payload);
                    sink.on(payload);
                    return ConsumeResult.SUCCESS;
                })
                .build();
        // Closing waits for the idle long polls, 20 s at RocketMQ's proxy. That must not count as warm-up or as CPU time.
        return () -> new Thread(() -> closeClient(consumer), "close-consumer").start();
    }

    private static void closeClient(java.io.Closeable client) {
        try {
            client.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public int leaderNode(String topic) throws Exception {
        return admin.leaderNode(topic);
    }

    @Override
    public void close() {
        admin.close();
    }
}
