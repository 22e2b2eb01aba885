package console;

import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BiConsumer;

/**
 * The topics, groups and messages that the pages show.
 *
 * @param traced a message of the topic with the most groups
 */
record Population(List<TopicPartition> partitions, MessageId traced) {
    /** The producer's topic. It has no groups. */
    static final String LOAD = "load";

    private static final int USUAL_PARTITIONS = 8;
    private static final int THREADS = 32;
    private static final Duration HOUR = Duration.ofHours(1);

    static Population create(RaftMqClient client, int partitionCount, int groupCount) throws Exception {
        int wide = partitionCount / 5;
        Map<String, Integer> topics = new LinkedHashMap<>(Map.of(LOAD, USUAL_PARTITIONS, "wide", wide));
        for (int left = partitionCount - wide - USUAL_PARTITIONS; left > 0; left -= USUAL_PARTITIONS) {
            topics.put("topic-" + (topics.size() - 2), Math.min(left, USUAL_PARTITIONS));
        }
        List<TopicPartition> partitions = new ArrayList<>();
        List<Callable<Object>> creations = new ArrayList<>();
        topics.forEach((name, count) -> {
            creations.add(() -> client.admin().createTopic(name, count, TopicSettings.defaults()));
            for (int partition = 0; partition < count; partition++) {
                partitions.add(new TopicPartition(name, partition));
            }
        });
        inParallel(creations);

        MessageId traced;
        try (Producer producer = client.producer()) {
            traced = producer.send(message(new TopicPartition("topic-0", 0)).build()).messageId();
            producer.sendBatch(partitions.stream()
                    .map(each -> message(each).key("key-" + each.partition()).build())
                    .toList());
            producer.sendBatch(partitions.stream()
                    .map(each -> message(each).delay(HOUR).build())
                    .toList());
        }

        List<Callable<Object>> groups = new ArrayList<>();
        groups.add(() -> consume(client, "dead", "wide", wide, (consumer, each) -> consumer.reject(each, "invalid")));
        groups.add(() -> consume(client, "retrying", "wide", wide, (consumer, each) -> consumer.retry(each, HOUR)));
        for (int number = 0; groups.size() < groupCount; number++) {
            String group = "group-" + number;
            String topic = "topic-" + (number < groupCount / 5 ? 0 : number % (topics.size() - 2));
            groups.add(() -> consume(client, group, topic, topics.get(topic), SimpleConsumer::ack));
        }
        inParallel(groups);
        return new Population(partitions, traced);
    }

    static Message.Builder message(TopicPartition to) {
        return Message.builder(to.topic()).partition(to.partition()).body("x".repeat(128));
    }

    private static int consume(
            RaftMqClient client, String group, String topic, int count, BiConsumer<SimpleConsumer, MessageView> handle) {
        Instant deadline = Instant.now().plusSeconds(120);
        int received = 0;
        try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build())) {
            while (received < count) {
                if (Instant.now().isAfter(deadline)) {
                    throw new IllegalStateException(group + " received " + received + " of " + count + " messages");
                }
                for (MessageView message : consumer.receive(32, HOUR, Duration.ofSeconds(1))) {
                    handle.accept(consumer, message);
                    received++;
                }
            }
        }
        return received;
    }

    private static void inParallel(List<Callable<Object>> tasks) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(THREADS);
        try {
            for (Future<Object> result : threads.invokeAll(tasks)) {
                result.get();
            }
        } finally {
            threads.shutdownNow();
        }
    }
}
