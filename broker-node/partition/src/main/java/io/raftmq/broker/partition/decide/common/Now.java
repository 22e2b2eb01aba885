package io.raftmq.broker.partition.decide.common;

/**
 * The two clocks of a decision about a classic group.
 *
 * @param groupMs group time
 * @param leadingMs time since this leader took over, by the monotonic clock
 */
public record Now(long groupMs, long leadingMs) {}
