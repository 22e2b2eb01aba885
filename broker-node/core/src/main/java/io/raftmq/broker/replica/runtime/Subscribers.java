package io.raftmq.broker.replica.runtime;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Tells which of the groups that have progress in a topic's partitions still consume that topic. */
public final class Subscribers {
    private Subscribers() {}

    /**
     * Tests a group by the name it has in a partition. Groups of pull consumers never register, and count wherever they have
     * committed.
     */
    public static Predicate<String> of(MetadataImage image, long topicUid) {
        Topic topic = image.topic(topicUid).orElse(null);
        return name -> topic != null && subscribes(image, name, topic.name());
    }

    /**
     * Whether the topic's partitions in which the group has not started count as its lag. A pull consumer may read only some
     * partitions, and RocketMQ's broadcast consumers keep their offsets to themselves.
     */
    public static boolean countsUnstarted(@Nullable ConsumerGroup group, String topic) {
        return group != null
                && group.subscriptions().containsKey(topic)
                && !(group.classic() && group.mode() == GroupMode.BROADCAST);
    }

    private static boolean subscribes(MetadataImage image, String name, String topic) {
        Set<String> subscribed = image.group(DeadLetterNames.readerOf(name))
                .map(group -> group.subscriptions().keySet())
                .orElse(null);
        if (subscribed == null) {
            return true;
        }
        String owner = DeadLetterNames.queueOf(name);
        if (owner == null) {
            return subscribed.contains(topic)
                    || (topic.equals(SystemTopic.RETRY.of(name))
                            && image.group(name)
                                    .filter(ConsumerGroup::takenOver)
                                    .isPresent());
        }
        return subscribed.contains(SystemTopic.DLQ.of(owner, topic))
                || (subscribed.contains(SystemTopic.DLQ.of(owner))
                        && (subscribes(image, owner, topic)
                                || image.group(owner)
                                        .filter(group -> group.formerTopics().contains(topic))
                                        .isPresent()));
    }
}
