package io.raftmq.client.producer;

import java.time.Duration;
import java.util.function.IntPredicate;

/**
 * Chooses a partition by the wall clock, so that separate producers agree without coordination and their messages share Raft entries.
 * It keeps no state: a clock that is wrong or jumps only selects another partition.
 */
final class TimeSlices {
    private final long sliceMs;
    private final int topicHash;
    private final IntPredicate available;

    TimeSlices(String topic, Duration slice, IntPredicate available) {
        this.sliceMs = slice.toMillis();
        this.topicHash = topic.hashCode();
        this.available = available;
    }

    /** Returns an unavailable partition only if all are. */
    int partitionAt(long nowMs, int partitions) {
        long slice = Math.floorDiv(nowMs, sliceMs);
        // Each round visits every partition. Its start varies, or a periodic sender could always hit the same one.
        int scheduled = Math.floorMod(slice + hash(Math.floorDiv(slice, partitions)), partitions);
        if (available.test(scheduled)) {
            return scheduled;
        }
        long from = hash(slice); // not always the next partition, whose load would double
        for (int i = 0; i < partitions; i++) {
            int substitute = Math.floorMod(from + i, partitions);
            if (available.test(substitute)) {
                return substitute;
            }
        }
        return scheduled;
    }

    /** Producers of different releases agree only while this stays the same. */
    private long hash(long value) {
        long mixed = (value + topicHash) * 0x9E3779B97F4A7C15L;
        return ((mixed ^ (mixed >>> 32)) * 0x9E3779B97F4A7C15L) >>> 32;
    }
}
