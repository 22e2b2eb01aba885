package io.raftmq.broker.tool.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A snapshot of the offsets that the source's groups have committed. It comes from each broker's whole table, because RocketMQ 4
 * answers a query for a missing offset with 0.
 */
final class SourceOffsets {
    private static final String LITE_PREFIX = "%LMQ%$";

    private final Map<String, String> liteParents = new HashMap<>();
    private final Map<String, SortedMap<String, Map<SourceQueue, Long>>> groups = new HashMap<>();

    SourceOffsets(Source source) {
        source.groups().forEach((group, settings) -> {
            if (!settings.liteParent().isEmpty()) {
                liteParents.put(group, settings.liteParent());
                groups.put(group, new TreeMap<>(Map.of(settings.liteParent(), new TreeMap<>())));
            }
        });
        for (String broker : source.brokers()) {
            for (Map.Entry<String, JsonNode> entry : source.offsetTable(broker).properties()) {
                String[] topicAndGroup = entry.getKey().split("@", -1);
                // A broadcast group's key has a third part.
                if (topicAndGroup.length == 2) {
                    entry.getValue()
                            .properties()
                            .forEach(queue -> put(
                                    topicAndGroup[1],
                                    topicAndGroup[0],
                                    new SourceQueue(broker, Integer.parseInt(queue.getKey())),
                                    queue.getValue().asLong()));
                }
            }
        }
    }

    private void put(String group, String topic, SourceQueue queue, long offset) {
        if (offset >= 0 && queue.id() >= 0) {
            groups.computeIfAbsent(group, name -> new TreeMap<>())
                    .computeIfAbsent(topic, name -> new TreeMap<>())
                    .put(queue, offset);
        }
    }

    /** RocketMQ keeps a lite topic's offsets under this and its name. */
    static String litePrefix(String parent) {
        return LITE_PREFIX + parent + "$";
    }

    /** Whether the group has offsets in the topic, or is bound to its lite topics. */
    boolean reads(String group, String topic) {
        return groups.getOrDefault(group, new TreeMap<>()).containsKey(topic);
    }

    /** Those that it {@link #reads}. */
    Set<String> topics(String group) {
        return groups.getOrDefault(group, new TreeMap<>()).keySet().stream()
                .filter(topic -> !topic.startsWith(LITE_PREFIX))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    Map<SourceQueue, Long> of(String group, String topic) {
        return groups.getOrDefault(group, new TreeMap<>()).getOrDefault(topic, Map.of());
    }

    /** -1 if there is none. */
    long of(String group, String topic, SourceQueue queue) {
        return of(group, topic).getOrDefault(queue, -1L);
    }

    /** A number that changes when the group consumes from the topic. */
    long sum(String group, String topic) {
        String prefix = litePrefix(topic);
        var lite = groups.getOrDefault(group, new TreeMap<>()).subMap(prefix, prefix + Character.MAX_VALUE);
        return Stream.concat(Stream.of(of(group, topic)), lite.values().stream())
                .flatMap(queues -> queues.values().stream())
                .mapToLong(Long::longValue)
                .sum();
    }

    /** A bound group's sum also falls, when lite topics expire. */
    boolean hasChanged(String group, String topic, long earlierSum) {
        long sum = sum(group, topic);
        return topic.equals(liteParents.get(group)) ? sum > earlierSum : sum != earlierSum;
    }

    /** The retained messages from the group's offsets on. */
    long backlog(Source source, String group, String topic, Collection<SourceQueue> queues) {
        return queues.stream()
                .mapToLong(queue -> Math.max(
                        0, source.end(topic, queue) - Math.max(source.start(topic, queue), of(group, topic, queue))))
                .sum();
    }
}
