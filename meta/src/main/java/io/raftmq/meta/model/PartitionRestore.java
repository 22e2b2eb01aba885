package io.raftmq.meta.model;

/**
 * A restore in progress of one partition, whose replicas do not start meanwhile.
 *
 * @param run identifies the command that may continue it
 * @param term of the last entry of each restored replica; 0 while the old replicas are only stopped, and not given up
 */
public record PartitionRestore(int partition, long run, long term) {}
