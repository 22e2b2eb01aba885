package io.raftmq.broker.gateway.common.lease;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the topic name in a subscription stands for. */
public final class Sources {
    private Sources() {}

    /** The group whose dead letters a name stands for; empty for any other name, and for a classic group, which has a real topic. */
    public static String deadLettersOf(MetadataImage image, String name) {
        if (!SystemTopic.DLQ.matches(name)) {
            return "";
        }
        String group = SystemTopic.DLQ.group(name);
        return image.group(group)
                        .filter(known -> known.classic() && !known.takenOver())
                        .isPresent()
                ? ""
                : group;
    }

    /** The name in a subscription. */
    public static String subscribed(MetadataImage image, String name) {
        return deadLettersOf(image, name).isEmpty() ? TopicNames.toNative(name) : name;
    }

    /** The existing topics that a receive of that name reads: one, or for dead letters all of their group's. */
    public static List<Topic> behind(MetadataImage image, String name) {
        String group = deadLettersOf(image, name);
        Collection<String> names = group.isEmpty()
                ? List.of(TopicNames.toNative(name))
                : image.group(group).map(ConsumerGroup::deadLetterTopics).orElse(List.of());
        return names.stream().flatMap(each -> image.topic(each).stream()).toList();
    }

    /** The same, without the group's former topics that the user may not read. Subscribing reports those. */
    static List<Topic> behind(MetadataImage image, String name, @Nullable Principal user) {
        List<String> denied = image.group(deadLettersOf(image, name))
                .map(owner -> Access.unreadable(owner.formerTopics(), user, image))
                .orElse(List.of());
        return behind(image, name).stream()
                .filter(topic -> !denied.contains(topic.name()))
                .toList();
    }

    /** Whether a group subscribes to dead letters, so that it may hold two messages with one position in a partition. */
    public static boolean readsDeadLetters(MetadataImage image, String group) {
        ConsumerGroup known = image.groups().get(group);
        if (known != null) {
            for (String name : known.subscriptions().keySet()) {
                if (SystemTopic.DLQ.matches(name)) {
                    return true;
                }
                if (name.charAt(0) > '%') {
                    break; // the names are sorted
                }
            }
        }
        return false;
    }
}
