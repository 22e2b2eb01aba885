package io.raftmq.client.producer;

import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.PartitionSelector;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.text.Counts;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Chooses a topic's partition for each message. Messages that nothing binds stay with one partition until one of them
 * makes its batch leave, or it has had its {@link #SHARE}; then they go to the next one that has a leader. Thread-safe.
 */
final class PartitionChoice {
    /**
     * The batches of a steady stream leave upon answers, so no message ends a turn; so many do. Counted in batches, a slow
     * partition would get the most (Kafka's KIP-794), and much shorter turns cost latency.
     */
    static final int SHARE = 128;

    private final @Nullable PartitionSelector selector;
    private final IntPredicate hasLeader;
    private final AtomicInteger current;
    private final AtomicInteger messagesOfTurn = new AtomicInteger();

    /** @param first where to begin, so that not all producers begin with the same partition */
    PartitionChoice(@Nullable PartitionSelector selector, IntPredicate hasLeader, int first) {
        this.selector = selector;
        this.hasLeader = hasLeader;
        this.current = new AtomicInteger(first);
    }

    /** Whether something else than the turn of the partitions decides. */
    boolean isBound(Message message) {
        return message.partition() >= 0
                || selector != null
                || message.messageGroup() != null
                || message.partitionKey() != null
                || message.dedupeKey() != null
                || message.timerKey() != null;
    }

    /**
     * The message's partition.
     *
     * @param orderedPartitions message groups, dedupe keys and timer keys are spread over so many; unlike {@code partitions} it stays
     *     the same when the topic grows
     * @throws RaftMqException UNKNOWN_PARTITION or INVALID_ARGUMENT if the partition asked for is not there
     */
    int choose(Message message, int partitions, int orderedPartitions) {
        if (message.partition() >= 0) {
            return inRange(
                    message.topic(), message.partition(), partitions, FailureCode.UNKNOWN_PARTITION, "was requested");
        }
        String timerKey = message.timerKey();
        if (timerKey != null) {
            return KeyedPartition.of(timerKey, orderedPartitions);
        }
        if (selector != null) {
            int chosen = selector.select(message, partitions);
            return inRange(
                    message.topic(), chosen, partitions, FailureCode.INVALID_ARGUMENT, "was chosen by the selector");
        }
        String group = message.messageGroup();
        if (group != null) {
            return KeyedPartition.of(group, orderedPartitions);
        }
        String key = message.partitionKey();
        if (key != null) {
            return KeyedPartition.of(key, partitions);
        }
        String dedupeKey = message.dedupeKey();
        return dedupeKey != null ? KeyedPartition.of(dedupeKey, orderedPartitions) : inTurn(partitions);
    }

    /** Where messages go now that nothing binds. */
    int inTurn(int partitions) {
        return Math.floorMod(current.get(), partitions);
    }

    private static int inRange(String topic, int partition, int partitions, FailureCode code, String how) {
        if (partition < 0 || partition >= partitions) {
            throw new RaftMqException(
                    code,
                    false,
                    false,
                    "partition " + partition + " " + how + ", but topic " + topic + " has "
                            + Counts.of(partitions, "partition"));
        }
        return partition;
    }

    /**
     * An unbound message went to {@code partition}.
     *
     * @param enough whether its batch left or is big enough to
     */
    void went(int partition, boolean enough, int partitions) {
        if (enough) {
            passOn(partition, partitions);
        } else {
            messagesOfTurn.incrementAndGet();
        }
    }

    /** Whether the partition in turn is to begin no further batch. */
    boolean isShareUsedUp() {
        return messagesOfTurn.get() >= SHARE;
    }

    boolean hasTurnBegun() {
        return messagesOfTurn.get() > 0;
    }

    /** Ends the turn of {@code partition}. */
    void passOn(int partition, int partitions) {
        int seen = current.get();
        if (Math.floorMod(seen, partitions) != partition) {
            return; // another thread has moved on already
        }
        int next = seen + 1;
        for (int tried = 1; tried < partitions && !hasLeader.test(Math.floorMod(next, partitions)); tried++) {
            next++;
        }
        messagesOfTurn.set(0);
        current.compareAndSet(seen, next);
    }
}
