package scale;

import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The partitions under test, as one client uses them. */
final class Partitions implements AutoCloseable {
    private static final int MESSAGE_BYTES = 1_024;
    private static final int READ_AT_ONCE = 500;

    private final RaftMqClient client;
    private final Producer producer;
    private final Map<String, Integer> topics = new LinkedHashMap<>();
    private final List<TopicPartition> all = new ArrayList<>();
    private int written;

    Partitions(String bootstrap, String prefix, int count, int topicCount, Duration timeout) {
        client = RaftMqClient.connect(bootstrap);
        producer = client.producer(ProducerOptions.builder().deliveryTimeout(timeout).maxBlock(timeout).build());
        for (int i = 0; i < count; i++) {
            String topic = prefix + "-" + i % topicCount;
            all.add(new TopicPartition(topic, topics.merge(topic, 1, Integer::sum) - 1));
        }
    }

    void create() {
        topics.forEach((name, count) -> client.admin().createTopic(name, count, TopicSettings.defaults().withReplicationFactor(3)));
    }

    int metadataLeader() {
        return client.admin().describeCluster().metaLeader();
    }

    /** Each partition's leader, term and replicas, always in the same order. */
    List<TopicDescription.Partition> describe() {
        return topics.keySet().stream()
                .flatMap(name -> client.admin().describeTopic(name).orElseThrow().partitions().stream())
                .toList();
    }

    /** Sends one message to each partition, and waits for all acknowledgements. */
    void write() {
        CompletableFuture.allOf(all.stream()
                        .map(to -> producer.sendAsync(
                                Message.builder(to.topic()).partition(to.partition()).body(body(to, written)).build()))
                        .toArray(CompletableFuture<?>[]::new))
                .join();
        written++;
    }

    /** Reads each partition from its start, and checks that it holds what was written, once and in order. */
    void read() {
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            for (int from = 0; from < all.size(); from += READ_AT_ONCE) {
                List<TopicPartition> some = all.subList(from, Math.min(all.size(), from + READ_AT_ONCE));
                consumer.assign(some);
                some.forEach(partition -> consumer.seek(partition, 0));
                Map<TopicPartition, Integer> seen = new HashMap<>();
                for (int left = some.size() * written; left > 0; ) {
                    for (MessageView message : consumer.poll(Duration.ofSeconds(1))) {
                        TopicPartition of = new TopicPartition(message.topic(), message.partition());
                        if (!Arrays.equals(message.body(), body(of, seen.merge(of, 1, Integer::sum) - 1))) {
                            throw new IllegalStateException(of + " holds an unexpected message at offset " + message.offset());
                        }
                        left--;
                    }
                }
            }
        }
    }

    void retainFor(Duration retention) {
        topics.keySet().forEach(name -> client.admin().alterTopic(name, 0, TopicSettings.defaults().withRetention(retention)));
    }

    /** The bytes of all messages that were written. */
    long bytes() {
        return (long) all.size() * written * MESSAGE_BYTES;
    }

    /** How many partitions' starts have moved behind all that was written. */
    long countEmpty() {
        return client.admin().usage(List.copyOf(topics.keySet())).partitions().stream()
                .filter(each -> each.logStartOffset() == written)
                .count();
    }

    private static byte[] body(TopicPartition to, int number) {
        return Arrays.copyOf((to + " " + number).getBytes(StandardCharsets.UTF_8), MESSAGE_BYTES);
    }

    @Override
    public void close() {
        producer.close();
        client.close();
    }
}
