package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import java.util.function.Supplier;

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

    /** Parked messages count only while a message group is blocked: a healthy FIFO backlog fills the table too. */
    void measure(LimitUsage usage) {
        Supplier<String> name = () -> "group " + group.name();
        int parkedMessages = group.lanes().residentParkedMessages();
        int parkedRuns = group.lanes().residentParkedRuns();
        int runs = group.outstanding().residentRuns() - parkedRuns;
        usage.add(
                Limit.OUTSTANDING_MESSAGES,
                group.outstanding().residentMessages() - parkedMessages,
                limits.maxOutstandingMessages(),
                name);
        usage.add(Limit.OUTSTANDING_RUNS, runs, limits.maxOutstandingRuns(), name);
        usage.add(Limit.OUTSTANDING_RUNS, runs - group.outstanding().leasedRuns(), maxWaitingRuns(), name);
        if (group.lanes().counts().blocked() > 0) {
            usage.add(Limit.PARKED_MESSAGES, parkedMessages, limits.maxOutstandingMessages(), name);
            usage.add(Limit.PARKED_MESSAGES, parkedRuns, maxWaitingRuns(), name);
        }
    }

    private int maxWaitingRuns() {
        return Math.min(MAX_WAITING_RUNS, limits.maxOutstandingRuns());
    }

    private static int share(int limit, int percent) {
        return (int) ((long) limit * percent / 100);
    }
}
