package io.raftmq.broker.gateway.common.lease;

import java.util.Map;

/**
 * What one receive asks for.
 *
 * @param filters native filters by the client's topic names
 * @param laneRun how many messages of one message group it may get
 * @param invisibleMs or {@link #RENEWED}
 * @param graceMs how long after its wait it may go on retrying a partition that is electing a leader
 * @param overtimeMs how long after its wait the client still takes a response; a slow leader gets that long
 * @param partition the only one to receive from, or {@link #ALL}
 * @param prefetch whether the messages may wait in the client, so that an expiry is no attempt; see {@link LeaseCalls.Kind#BEGIN}
 */
public record Demand(
        Map<String, String> filters,
        int maxMessages,
        int laneRun,
        int invisibleMs,
        long waitMs,
        long graceMs,
        long overtimeMs,
        int partition,
        boolean prefetch) {
    public static final int ALL = -1;

    /** The node renews the leases, and hands out messages at the consumer's pace; see {@link LeaseConsumer#hold}. */
    public static final int RENEWED = 0;

    public Demand(
            Map<String, String> filters, int maxMessages, int laneRun, int invisibleMs, long waitMs, long graceMs) {
        this(filters, maxMessages, laneRun, invisibleMs, waitMs, graceMs, graceMs, ALL, false);
    }

    /** The same demand of a push consumer that has room for this many messages. */
    public Demand prefetching(int room) {
        return new Demand(
                filters,
                Math.min(maxMessages, room),
                laneRun,
                invisibleMs,
                waitMs,
                graceMs,
                overtimeMs,
                partition,
                true);
    }

    public boolean isRenewed() {
        return invisibleMs == RENEWED;
    }
}
