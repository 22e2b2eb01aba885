package io.raftmq.broker.monitor.stats;

/**
 * One group on one topic. Where it has not started, its lag counts from the earliest offset.
 *
 * @param topic for a reader of the dead letters that group G has in topic T: "%DLQ%G/T"
 * @param started whether it has progress in any partition
 * @param complete false if a partition is missing, so that the figures are too low
 */
public record SubscriptionStats(
        String group, String topic, boolean started, boolean complete, Backlog backlog, Rates rates) {}
