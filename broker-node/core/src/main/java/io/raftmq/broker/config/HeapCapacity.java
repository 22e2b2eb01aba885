package io.raftmq.broker.config;

/** How many partition replicas a heap holds; {@code docs/reference/sizing.md} has the measurements behind the constants. */
final class HeapCapacity {
    /** What a node takes without any partition, and some space to collect garbage in. */
    private static final long BASE_BYTES = 32L << 20;
    /** An idle replica with peers takes about 75 KiB; the rest is for the log's index, requests and entries in flight. */
    private static final long REPLICA_BYTES = 128L << 10;

    private static final int MIN = 16;
    private static final int MAX = 1_000_000;

    private HeapCapacity() {}

    static int replicas(long heapBytes) {
        return (int) Math.max(MIN, Math.min(MAX, (heapBytes - BASE_BYTES) / REPLICA_BYTES));
    }
}
