package io.raftmq.broker.partition.model;

/** As in RocketMQ, a new group reads a young queue from its start. */
public final class QueueAge {
    private static final long YOUNG_BYTES = 1L << 30;

    private QueueAge() {}

    public static boolean isYoung(long logStartOffset, long retainedBytes) {
        return logStartOffset == 0 && retainedBytes < YOUNG_BYTES;
    }
}
