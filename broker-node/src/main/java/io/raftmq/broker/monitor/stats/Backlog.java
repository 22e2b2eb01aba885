package io.raftmq.broker.monitor.stats;

import io.raftmq.client.wire.proto.GroupStanding;

/**
 * What consumer groups have not consumed. The lag is the sum of the next four, and includes messages that a filter will drop.
 * Groups that commit offsets (stream, broadcast and RocketMQ's classic groups) have only ready messages, except that
 * the delayed messages in a classic group's retry topic are retrying.
 *
 * @param retrying in retry backoff
 * @param fifoWaiting behind earlier messages of their FIFO message group
 * @param blockedMessageGroups FIFO message groups whose first message has failed
 * @param lagSeconds the age of the oldest message not acknowledged
 * @param readySeconds the age of the oldest message never delivered
 */
public record Backlog(
        long lag,
        long ready,
        long inFlight,
        long retrying,
        long fifoWaiting,
        long blockedMessageGroups,
        long deadLetters,
        double lagSeconds,
        double readySeconds) {
    public static final Backlog NONE = new Backlog(0, 0, 0, 0, 0, 0, 0, 0, 0);

    /** A group that no longer subscribes to the topic has no lag in it, but keeps its dead letters. */
    static Backlog of(GroupStanding group, boolean subscribed, long nowMs) {
        if (!subscribed) {
            return ofDeadLetters(group.getDeadLetters());
        }
        return new Backlog(
                group.getLag(),
                Math.max(0, group.getLag() - group.getInFlight() - group.getRetrying() - group.getFifoWaiting()),
                group.getInFlight(),
                group.getRetrying(),
                group.getFifoWaiting(),
                group.getBlockedMessageGroups(),
                group.getDeadLetters(),
                age(group.getOldestUnackedMs(), nowMs),
                age(group.getOldestReadyMs(), nowMs));
    }

    static Backlog ofDeadLetters(long count) {
        return new Backlog(0, 0, 0, 0, 0, 0, count, 0, 0);
    }

    static Backlog unread(long messages, long oldestMs, long nowMs) {
        return new Backlog(messages, messages, 0, 0, 0, 0, 0, age(oldestMs, nowMs), age(oldestMs, nowMs));
    }

    private static double age(long storeTimeMs, long nowMs) {
        return storeTimeMs == 0 ? 0 : Math.max(0, nowMs - storeTimeMs) / 1_000.0;
    }

    /** Adds the counts, and takes the greater ages. */
    public Backlog plus(Backlog other) {
        return new Backlog(
                lag + other.lag,
                ready + other.ready,
                inFlight + other.inFlight,
                retrying + other.retrying,
                fifoWaiting + other.fifoWaiting,
                blockedMessageGroups + other.blockedMessageGroups,
                deadLetters + other.deadLetters,
                Math.max(lagSeconds, other.lagSeconds),
                Math.max(readySeconds, other.readySeconds));
    }
}
