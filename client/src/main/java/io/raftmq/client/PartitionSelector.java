package io.raftmq.client;

/**
 * Chooses the partition for messages that do not specify one. It is called on the sending thread and must be
 * thread-safe.
 */
@FunctionalInterface
public interface PartitionSelector {
    /** Returns a partition from 0 to {@code partitions - 1}. Any other value fails the send. */
    int select(Message message, int partitions);
}
