package io.raftmq.client;

import java.util.Collection;

/**
 * Receives changes in the partitions that a {@link StreamConsumer} owns. It is called within
 * {@link StreamConsumer#poll} or {@link StreamConsumer#close} on the calling thread, and its exceptions propagate from
 * there.
 */
public interface AssignmentListener {
    /** A listener that does nothing. */
    AssignmentListener NONE = new AssignmentListener() {};

    /** Called when the consumer has gained these partitions. Their positions are already known. */
    default void onAssigned(Collection<TopicPartition> partitions) {}

    /**
     * Called before these partitions move to another member. They move after this method returns and, with automatic
     * commits, their positions are committed. Finish and commit what was polled within 10 s of the cluster's request;
     * after that the partitions are lost.
     */
    default void onRevoked(Collection<TopicPartition> partitions) {}

    /** Called when these partitions already belong to another member, which receives any uncommitted messages again. */
    default void onLost(Collection<TopicPartition> partitions) {}
}
