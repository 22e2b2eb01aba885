package io.raftmq.meta.model;

import io.raftmq.client.wire.SystemTopic;

/** Retention times in milliseconds, or {@link TopicConfig#UNLIMITED}. */
public final class RetentionTimes {
    private RetentionTimes() {}

    /**
     * The time that applies to a topic. For a dead-letter topic that is its own or its group's dead letter retention: whichever was
     * changed, and the longer one if both were.
     */
    public static long of(MetadataImage image, Topic topic) {
        long own = topic.config().retentionMs();
        if (!SystemTopic.DEAD.matches(topic.name())) {
            return own;
        }
        String group = SystemTopic.DEAD.group(topic.name());
        long ofGroup = image.settingsOf(group).deadLetterRetentionMs();
        if (own == TopicConfig.DEFAULT_RETENTION_MS) {
            return ofGroup;
        }
        return image.storedSettingsOf(group).hasOwnDeadLetterRetention() ? longer(own, ofGroup) : own;
    }

    /**
     * The retention with which a group's dead-letter topic is created. It follows the group, unless the group's default is still
     * shorter than the node's for topics, as it is below feature level 5.
     */
    public static long ofNewDeadLetterTopic(MetadataImage image, String group, long topicDefaultMs) {
        long clusterMs = image.settings().deadLetterRetentionMs();
        return image.storedSettingsOf(group).hasOwnDeadLetterRetention()
                        || longer(clusterMs, topicDefaultMs) == clusterMs
                ? TopicConfig.DEFAULT_RETENTION_MS
                : topicDefaultMs;
    }

    public static long longer(long one, long other) {
        return one == TopicConfig.UNLIMITED || other == TopicConfig.UNLIMITED
                ? TopicConfig.UNLIMITED
                : Math.max(one, other);
    }
}
