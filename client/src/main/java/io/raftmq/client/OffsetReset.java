package io.raftmq.client;

/** Determines where a pull consumer continues when it has no position or its position is no longer retained. */
public enum OffsetReset {
    /** Continue at the oldest retained message. */
    EARLIEST,
    /** Continue at the end of the partition. */
    LATEST,
    /** Fail the poll with OFFSET_OUT_OF_RANGE, also when starting without a position. */
    ERROR
}
