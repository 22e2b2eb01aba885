package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.group.ConsumerGroup;

/** How full a group's table of outstanding messages is in memory. */
record TableRoom(ConsumerGroup group, PartitionLimits limits) {
    /** Runs that are not leased. The rest of the limit is for work that consumers have taken. */
    static final int MAX_WAITING_RUNS = 10_000;

    /** Runs that first delivery may add; 0 or less if none. */
    int runs() {
        return -runsAbove(100);
    }

    /** Messages that first delivery may add; 0 or less if none. */
    int messages() {
        return runs() <= 0 ? 0 : -messagesAbove(100);
    }

    /** Messages that an operator may add. Parked ones do not count, since any FIFO backlog fills the table with them. */
    int messagesToResend() {
        return group.lanes().residentParkedMessages() - messagesAbove(100);
    }

    boolean isBelow(int percent) {
        return runsAbove(percent) < 0 && messagesAbove(percent) < 0;
    }

    /** Whether parked messages take up that share of a limit. */
    boolean hasParked(int percent) {
        return group.lanes().residentParkedRuns() > share(maxWaitingRuns(), percent)
                || group.lanes().residentParkedMessages() > share(limits.maxOutstandingMessages(), percent);
    }

    int runsAbove(int percent) {
        int runs = group.outstanding().residentRuns();
        return Math.max(
                runs - share(limits.maxOutstandingRuns(), percent),
                runs - group.outstanding().leasedRuns() - share(maxWaitingRuns(), percent));
    }

    int messagesAbove(int percent) {
        return group.outstanding().residentMessages() - share(limits.maxOutstandingMessages(), percent);
    }

    private int maxWaitingRuns() {
        return Math.min(MAX_WAITING_RUNS, limits.maxOutstandingRuns());
    }

    private static int share(int limit, int percent) {
        return (int) ((long) limit * percent / 100);
    }
}
