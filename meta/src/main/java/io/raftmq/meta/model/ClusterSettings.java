package io.raftmq.meta.model;

/**
 * Settings of the whole cluster.
 *
 * @param autoCreateTopics whether asking for an unknown topic may create it; default true
 * @param defaultPartitions partitions of a topic created without saying how many; default 4
 * @param defaultReplication replicas of a topic created without saying how many, clipped to the number of nodes;
 *     default 3
 * @param deadLetterRetentionMs of groups that have not set their own; at least 3 days, or -1 for no limit
 */
public record ClusterSettings(
        boolean autoCreateTopics, int defaultPartitions, int defaultReplication, long deadLetterRetentionMs) {
    /** What a new cluster starts with. */
    public static final ClusterSettings DEFAULT = new ClusterSettings(true, 4, 3);

    public ClusterSettings(boolean autoCreateTopics, int defaultPartitions, int defaultReplication) {
        this(autoCreateTopics, defaultPartitions, defaultReplication, GroupSettings.DEFAULT.deadLetterRetentionMs());
    }

    /** Lengthens the dead letter retention if it is shorter. */
    public ClusterSettings keepingDeadLettersFor(long retentionMs) {
        return new ClusterSettings(
                autoCreateTopics,
                defaultPartitions,
                defaultReplication,
                RetentionTimes.longer(deadLetterRetentionMs, retentionMs));
    }
}
