package io.raftmq.broker.monitor.stats;

/**
 * One group in one partition.
 *
 * @param offset its cursor, committed offset or slowest member's offset; -1 if it has not started here
 */
public record GroupProgress(int partition, long offset, Backlog backlog, Rates rates) {}
