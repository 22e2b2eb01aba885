package io.raftmq.broker.request.routing;

import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * By how much each partition's last response grew when decoded. The queue index has only stored sizes, so this is the estimate
 * for the next read. Partitions may share a slot. Thread-safe.
 */
final class Expansions {
    private static final int SLOTS = 4_096;

    private final AtomicIntegerArray ratios = new AtomicIntegerArray(SLOTS);

    double of(Target partition) {
        return Math.max(1, Float.intBitsToFloat(ratios.get(slot(partition))));
    }

    void record(Target partition, long storedBytes, long decodedBytes) {
        ratios.lazySet(slot(partition), Float.floatToIntBits((float) decodedBytes / storedBytes));
    }

    private static int slot(Target partition) {
        return Math.floorMod(partition.topicUid() * 131 + partition.partition(), SLOTS);
    }
}
