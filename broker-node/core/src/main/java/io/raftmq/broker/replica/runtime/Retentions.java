package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.partition.model.Retention;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.DiskFullPolicy;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.RetentionTimes;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.model.TopicConfig;
import java.util.function.ToLongFunction;

/** The retention of each topic in one metadata image. That of a group's retry and dead-letter topics depends on more than their settings. */
public final class Retentions {
    private final MetadataImage image;
    /** 0 until it is needed. */
    private long longestMs;

    public Retentions(MetadataImage image) {
        this.image = image;
    }

    /** For a preview: as if this were the longest retention time of any topic, unless it is 0. */
    public Retentions(MetadataImage image, long longestMs) {
        this.image = image;
        this.longestMs = longestMs;
    }

    /** The longest retention time of any topic if one had another. */
    public static long longestWith(MetadataImage image, long topicUid, long retentionMs) {
        return longest(
                image,
                topic -> topic.uid() == topicUid ? retentionMs : topic.config().retentionMs());
    }

    private static long longest(MetadataImage image, ToLongFunction<Topic> retentionMs) {
        return image.topics().values().stream().mapToLong(retentionMs).reduce(1, RetentionTimes::longer);
    }

    public Retention of(Topic topic) {
        TopicConfig own = topic.config();
        String group = SystemTopic.groupOf(topic.name());
        if (group != null && SystemTopic.DEAD.matches(topic.name())) {
            return new Retention(RetentionTimes.of(image, topic), own.retentionBytes(), 0);
        }
        return group != null && image.group(group).isPresent()
                ? new Retention(
                        own.retentionMs(),
                        own.retentionBytes(),
                        0,
                        group,
                        RetentionTimes.longer(own.retentionMs(), longestSourceMs()))
                : new Retention(own.retentionMs(), own.retentionBytes(), 0);
    }

    /** Dead letters are never deleted for space, whoever has read them: those in other topics' partitions are not either. */
    public static boolean mayDeleteEarly(Topic topic, PartitionStatus replica) {
        return topic.config().mayDeleteConsumed()
                && !replica.tierSizes().isTiered(topic)
                && (!SystemTopic.DEAD.matches(topic.name())
                        || topic.config().diskFullPolicy() == DiskFullPolicy.DISK_FULL_DELETE);
    }

    /** A group's subscriptions change, so a retry may have come from any topic. */
    public long longestSourceMs() {
        if (longestMs == 0) {
            longestMs = longest(image, topic -> topic.config().retentionMs());
        }
        return longestMs;
    }
}
