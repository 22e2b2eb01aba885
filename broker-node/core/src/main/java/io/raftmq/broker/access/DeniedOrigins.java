package io.raftmq.broker.access;

import io.raftmq.client.wire.CopyProperties;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.ConsumerGroup;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The topics that a message in a retry or dead-letter topic cannot be a copy from, because its sender could not read them. They are
 * stored with the message, since a node returns it to its topic much later, when that user may be gone.
 */
public final class DeniedOrigins {
    /** The topic that a copy claims to be from, as RocketMQ's clients name it. */
    public static final String CLAIMED = CopyProperties.TOPIC;

    /** Comma-separated. A sender can only add to it. */
    public static final String PROPERTY = "raftmq.denied-origins";

    private DeniedOrigins() {}

    /** The native name; empty if the copy names no topic. */
    public static String claimedBy(MessageRecord copy) {
        String name = copy.properties().getOrDefault(CLAIMED, "");
        return SystemTopic.DLQ.matches(name) ? SystemTopic.DEAD.of(SystemTopic.DLQ.group(name)) : name;
    }

    /** Returns a new, mutable set. */
    public static SortedSet<String> of(MessageRecord copy) {
        String names = copy.properties().get(PROPERTY);
        return names == null ? new TreeSet<>() : new TreeSet<>(Arrays.asList(names.split(",", -1)));
    }

    /** Marks the copies with those of their claimed topics and of the group's that the sender may not read. */
    public static UnaryOperator<MessageRecord> marker(Predicate<String> mayRead, @Nullable ConsumerGroup group) {
        List<String> ofGroup = group == null
                ? List.of()
                : group.subscriptions().keySet().stream()
                        .filter(topic -> !SystemTopic.DLQ.matches(topic) && !mayRead.test(topic))
                        .toList();
        return copy -> {
            SortedSet<String> denied = of(copy);
            denied.addAll(ofGroup);
            String claimed = claimedBy(copy);
            if (!claimed.isEmpty() && !mayRead.test(claimed)) {
                denied.add(claimed);
            }
            return denied.isEmpty() ? copy : marked(copy, denied);
        };
    }

    private static MessageRecord marked(MessageRecord copy, SortedSet<String> denied) {
        Map<String, String> properties = new LinkedHashMap<>(copy.properties());
        properties.put(PROPERTY, String.join(",", denied));
        return copy.withProperties(properties);
    }
}
