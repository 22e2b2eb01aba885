package peers;

import io.raftmq.client.Admin;
import io.raftmq.client.Compression;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Filter;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageListener;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * RaftMQ by its own client, with the client's defaults, for the bench that also drives the peers. Options:
 * bootstrap=host:port,...; consumer=pull|push (pull reads by offset, push under leases); from=end (pull: not from the
 * beginning); idempotent=1 (push: through the idempotent listener); createSecs= (at most, until each partition of a new topic
 * has a leader). Of a sender: compression=, batchBytes=, keyed=1, messageGroups=N, ownClient=1 (its own connections),
 * timeSliceMs=, transactional=1. Of a push consumer: queueBound=1, ackWindow=, keptSecs=, pendingSuccesses=.
 * It must compile against the released client too, which {@code compare --baseline} uses.
 */
public final class RaftMqDriver implements Driver {
    private final String bootstrap;
    private final RaftMqClient client;
    private final Admin admin;
    private final long createSeconds;
    private String note = "";

    public RaftMqDriver(Map<String, String> options) {
        createSeconds = Long.parseLong(options.getOrDefault("createSecs", "60"));
        bootstrap = options.getOrDefault("bootstrap", "127.0.0.1:9711,127.0.0.1:9712,127.0.0.1:9713");
        client = RaftMqClient.connect(bootstrap);
        admin = client.admin();
    }

    @Override
    public void createTopic(String topic, int partitions) throws Exception {
        if (admin.describeTopic(topic).isEmpty()) {
            admin.createTopic(topic, partitions, TopicSettings.defaults().withReplicationFactor(3));
        }
        long end = System.nanoTime() + createSeconds * 1_000_000_000L;
        while (System.nanoTime() < end) {
            TopicDescription now = admin.describeTopic(topic).orElse(null);
            if (now != null && now.partitions().stream().allMatch(p -> p.leader() >= 0)) {
                return;
            }
            Thread.sleep(Math.max(20, partitions / 10)); // the answer has every partition, and takes from those that start
        }
        throw new IllegalStateException("not every partition of " + topic + " has a leader after " + createSeconds + " s");
    }

    @Override
    public void deleteTopic(String topic) {
        admin.deleteTopic(topic);
    }

    @Override
    public void setLocalRetention(String topic, int partitions, Duration time) {
        admin.alterTopic(topic, partitions, (TopicSettings) newOption(TopicSettings.defaults(), "withLocalRetention", Duration.class, time));
    }

    /** By reflection, since released clients lack these figures. A leader has none until it learns of the topic's setting. */
    @Override
    public long[] tierBytes(String topic, String figure) {
        try {
            for (Bench.Length timeout = Bench.forSeconds(30); timeout.takes(0, System.nanoTime()); Thread.sleep(20)) {
                Object usage = Admin.class.getMethod("usage", List.class).invoke(admin, List.of(topic));
                List<Long> bytes = new ArrayList<>();
                for (Object partition : (List<?>) component(usage, "partitions")) {
                    Object tier = component(partition, "tier");
                    bytes.add(tier == null ? null : (Long) component(tier, figure));
                }
                if (!bytes.contains(null) && ((List<?>) component(usage, "unavailable")).isEmpty()) {
                    return bytes.stream().mapToLong(Long::longValue).toArray();
                }
            }
        } catch (ReflectiveOperationException | InterruptedException e) {
            throw new IllegalStateException("cannot read the " + figure + " of " + topic, e);
        }
        throw new IllegalStateException("not every partition of " + topic + " reports its " + figure);
    }

    private static Object component(Object record, String name) throws ReflectiveOperationException {
        return record.getClass().getMethod(name).invoke(record);
    }

    @Override
    public int leaderNode(String topic) {
        int leader = admin.describeTopic(topic).orElseThrow().partitions().get(0).leader();
        note = "partition 0 is led by node " + leader;
        return leader;
    }

    @Override
    public String note() {
        return note;
    }

    @Override
    public Sender sender(String topic, Map<String, String> options) {
        if (options.containsKey("transactional")) {
            return transactional(topic, messages(topic, options));
        }
        ProducerOptions.Builder chosen = ProducerOptions.builder();
        if (options.containsKey("timeSliceMs")) {
            newOption(chosen, "partitionTimeSlice", Duration.class, Duration.ofMillis(Long.parseLong(options.get("timeSliceMs"))));
        }
        if (options.containsKey("compression")) {
            chosen.compression(Compression.valueOf(options.get("compression")));
        }
        if (options.containsKey("batchBytes")) {
            chosen.maxBatchBytes(Integer.parseInt(options.get("batchBytes")));
        }
        RaftMqClient connected = options.containsKey("ownClient") ? RaftMqClient.connect(bootstrap) : client;
        Producer producer = connected.producer(chosen.build());
        Function<byte[], Message> messages = messages(topic, options);
        return new Sender() {
            @Override
            public void send(byte[] payload, Ack ack) {
                producer.sendAsync(messages.apply(payload)).whenComplete((receipt, failure) -> ack.done(failure));
            }

            @Override
            public void sendAndWait(byte[] payload) {
                producer.send(messages.apply(payload));
            }

            @Override
            public void sendTo(int partition, byte[] payload, Ack ack) {
                producer.sendAsync(Message.builder(topic).body(payload).partition(partition).build())
                        .whenComplete((receipt, failure) -> ack.done(failure));
            }

            @Override
            public void flush() {
                producer.flush();
            }

            @Override
            public void close() {
                producer.close();
                if (connected != client) {
                    connected.close();
                }
            }
        };
    }

    @Override
    public TopicsSender sender(List<String> topics, Map<String, String> options) {
        RaftMqClient connected = RaftMqClient.connect(bootstrap);
        Producer producer = connected.producer(ProducerOptions.builder().build());
        return new TopicsSender(
                (topic, queue, body) -> {
                    Message.Builder message = Message.builder(topic).tag(Keys.TAG).body(body);
                    producer.send((queue == ANY_QUEUE ? message : message.partition(queue)).build());
                },
                () -> {
                    producer.close();
                    connected.close();
                });
    }

    @Override
    public Receiver subscribe(List<String> topics, Map<String, String> options, Sink sink) {
        // Like a Kafka group, a queue-bound one commits offsets instead of acknowledging each message.
        PushConsumerOptions.Builder chosen = PushConsumerOptions.builder(options.get("group")).mode(PushMode.QUEUE_BOUND).startFrom(StartFrom.earliest());
        topics.forEach(topic -> chosen.subscribe(topic, Filter.tags(Keys.TAG)));
        return push(chosen.build(), options.get("group"), options, sink);
    }

    private Sender transactional(String topic, Function<byte[], Message> messages) {
        TransactionProducer producer = client.transactionProducer(
                TransactionProducerOptions.builder("p" + topic).topic(topic).build(), check -> TransactionDecision.COMMIT);
        return new BlockingSender(payload -> producer.send(messages.apply(payload), local -> TransactionDecision.COMMIT), producer::close);
    }

    /** Sets an option that the client of 0.2.0 lacks, and returns the setter's result. */
    private static Object newOption(Object options, String setter, Class<?> type, Object value) {
        try {
            return options.getClass().getMethod(setter, type).invoke(options, value);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("this client does not accept " + setter + "(" + value + ")", e);
        }
    }

    private static Function<byte[], Message> messages(String topic, Map<String, String> options) {
        if (options.containsKey("keyed")) {
            return body -> Message.builder(topic).body(body).tag(Keys.TAG).key(Keys.next()).build();
        }
        if (options.containsKey("messageGroups")) {
            int groups = Integer.parseInt(options.get("messageGroups"));
            AtomicInteger next = new AtomicInteger();
            return body -> Message.builder(topic).body(body).messageGroup("group-" + next.getAndIncrement() % groups).build();
        }
        return body -> Message.of(topic, body);
    }

    @Override
    public Receiver receiver(String topic, Map<String, String> options, Sink sink) {
        String group = options.getOrDefault("group", "bench-" + System.nanoTime());
        return options.getOrDefault("consumer", "pull").equals("push")
                ? push(pushOptions(topic, group, options), group, options, sink)
                : pull(topic, group, options.getOrDefault("from", "beginning").equals("end"), sink);
    }

    private static PushConsumerOptions pushOptions(String topic, String group, Map<String, String> options) {
        PushConsumerOptions.Builder chosen = PushConsumerOptions.builder(group).subscribe(topic).startFrom(StartFrom.earliest());
        if (options.containsKey("queueBound")) {
            chosen.mode(PushMode.QUEUE_BOUND);
        }
        if (options.containsKey("ackWindow")) {
            int window = Integer.parseInt(options.get("ackWindow"));
            newOption(chosen, "messageGroupAckWindow", int.class, window);
        }
        return chosen.build();
    }

    private static IdempotentOptions claimOptions(String group, Map<String, String> options) {
        IdempotentOptions chosen = IdempotentOptions.byMessageId(group);
        if (options.containsKey("keptSecs")) {
            chosen = chosen.withKept(Duration.ofSeconds(Long.parseLong(options.get("keptSecs"))));
        }
        return options.containsKey("pendingSuccesses")
                ? (IdempotentOptions) newOption(chosen, "withMaxPendingSuccesses", int.class, Integer.valueOf(options.get("pendingSuccesses")))
                : chosen;
    }

    private Receiver push(PushConsumerOptions chosen, String group, Map<String, String> options, Sink sink) {
        MessageListener listener = message -> {
            sink.on(message.body());
            return ConsumeResult.SUCCESS;
        };
        PushConsumer consumer = client.pushConsumer(
                chosen,
                options.containsKey("idempotent") ? client.claims().idempotent(claimOptions(group, options), listener) : listener);
        consumer.start();
        return new Receiver() {
            @Override
            public long acked(long received) {
                // An ack under a lease that a change of leader replaced counts as late, and is done all the same.
                return consumer.stats().acked() + consumer.stats().lateAcks();
            }

            @Override
            public void close() {
                consumer.close();
            }
        };
    }

    private Receiver pull(String topic, String group, boolean fromEnd, Sink sink) {
        PullConsumer consumer = client.pullConsumer(
                PullConsumerOptions.builder().group(group).build());
        consumer.assignTopic(topic);
        for (TopicPartition partition : consumer.assignment()) {
            if (fromEnd) {
                consumer.seekToEnd(partition);
            } else {
                consumer.seekToBeginning(partition);
            }
        }
        AtomicBoolean stop = new AtomicBoolean();
        Thread reader = new Thread(() -> {
            while (!stop.get()) {
                consumer.poll(Duration.ofMillis(100)).forEach(message -> sink.on(message.body()));
            }
        }, "reader");
        reader.start();
        return () -> {
            stop.set(true);
            consumer.wakeup();
            try {
                reader.join(5_000);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
            consumer.close();
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
