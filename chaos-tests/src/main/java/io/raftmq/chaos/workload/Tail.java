package io.raftmq.chaos.workload;

import io.raftmq.chaos.history.History;
import io.raftmq.client.MessageView;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/** Follows all partitions of a topic from their first offsets on. One thread reads; another may ask how much is left. */
final class Tail implements AutoCloseable {
    private static final Duration POLL = Duration.ofMillis(200);

    private final PullConsumer reader;
    /** Who reads may wait long, and is not asked meanwhile. */
    private final PullConsumer ends;

    private final Map<TopicPartition, Long> positions = new ConcurrentHashMap<>();

    Tail(RaftMqClient client, String topic) {
        reader = client.pullConsumer(PullConsumerOptions.defaults());
        reader.assignTopic(topic);
        reader.assignment().forEach(partition -> {
            // Else the first poll asks where to begin, and fails if a leader is missing for long.
            reader.seek(partition, 0);
            positions.put(partition, 0L);
        });
        ends = client.pullConsumer(PullConsumerOptions.defaults());
    }

    List<MessageView> poll() {
        List<MessageView> messages = reader.poll(POLL);
        positions.replaceAll((partition, before) -> reader.position(partition));
        return messages;
    }

    /** One poll, written down. */
    void readOn(History history, int number) {
        for (MessageView message : poll()) {
            history.read(number, TailReader.stampOf(message), message.partition(), message.offset());
        }
    }

    /** Offsets between where it is and the partitions' ends. */
    long left() {
        return positions.entrySet().stream()
                .mapToLong(entry -> ends.endOffset(entry.getKey()) - entry.getValue())
                .sum();
    }

    /** As {@link #left}, but only up to the ends at this call, so that it reaches 0 while sends continue. */
    LongSupplier leftOfCurrent() {
        Map<TopicPartition, Long> current = new HashMap<>();
        positions.keySet().forEach(partition -> current.put(partition, ends.endOffset(partition)));
        return () -> current.entrySet().stream()
                .mapToLong(end -> Math.max(0, end.getValue() - positions.getOrDefault(end.getKey(), 0L)))
                .sum();
    }

    /** Returns when it has read everything there is; if it gets no nearer to that, that is an event for a judge. */
    void awaitEnd(History history) {
        Rest.await(history, this::left, () -> "the tail reader has read everything except " + left());
    }

    @Override
    public void close() {
        reader.close();
        ends.close();
    }
}
