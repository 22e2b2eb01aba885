package io.raftmq.broker.runtime;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Set;
import java.util.function.Predicate;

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

    private static boolean subscribes(MetadataImage image, String name, String topic) {
        Set<String> subscribed = image.group(DeadLetterNames.readerOf(name))
                .map(group -> group.subscriptions().keySet())
                .orElse(null);
        if (subscribed == null) {
            return true;
        }
        String owner = DeadLetterNames.queueOf(name);
        if (owner == null) {
            return subscribed.contains(topic);
        }
        String queue = "%DLQ%" + owner;
        return subscribed.contains(queue + '/' + topic)
                || (subscribed.contains(queue) && subscribes(image, owner, topic));
    }
}
