package io.raftmq.broker.partition.model.group;

/** The stored cursors of lite groups. */
public interface LaneCursors {
    /** The lane's own cursor, or the group's if it has none. */
    long of(ConsumerGroup group, long lane);

    /** Drops the cursors of the group's current generation. */
    void discard(ConsumerGroup group);
}
