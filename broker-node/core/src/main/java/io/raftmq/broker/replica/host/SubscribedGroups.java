package io.raftmq.broker.replica.host;

import io.raftmq.client.wire.SystemTopic;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.PersistentMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** An index of the registered groups by topic, so that a trim need not look at every group of the cluster. Thread-safe. */
final class SubscribedGroups {
    private final Map<String, Set<String>> byTopic = new HashMap<>();
    private PersistentMap<String, ConsumerGroup> indexed = PersistentMap.empty();

    synchronized List<ConsumerGroup> to(String topic, MetadataImage image) {
        for (String name : indexed.keysDifferingIn(image.groups())) {
            topics(name)
                    .forEach(former -> byTopic.computeIfPresent(
                            former, (key, names) -> names.remove(name) && names.isEmpty() ? null : names));
        }
        List<String> changed = image.groups().keysDifferingIn(indexed);
        indexed = image.groups();
        for (String name : changed) {
            topics(name)
                    .forEach(current -> byTopic.computeIfAbsent(current, key -> new HashSet<>())
                            .add(name));
        }
        return Stream.concat(
                        byTopic.getOrDefault(topic, Set.of()).stream(), Stream.ofNullable(SystemTopic.groupOf(topic)))
                .flatMap(name -> image.group(name).stream())
                .filter(group -> group.subscriptions().containsKey(topic))
                .toList();
    }

    /** Without the group's own topics, whose names already tell the group. */
    private Stream<String> topics(String group) {
        return Objects.requireNonNull(indexed.get(group)).subscriptions().keySet().stream()
                .filter(topic -> !group.equals(SystemTopic.groupOf(topic)));
    }
}
