package io.raftmq.broker.admin;

import io.raftmq.broker.metrics.PartitionCounters;
import io.raftmq.broker.monitor.stats.Backlog;
import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.GroupKeys;
import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.monitor.stats.SubscriptionStats;
import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** This node's share of each topic and of each group on each topic, for one scrape. The number of rows is bounded. */
final class UsageRows {
    private static final int MAX_NAMES = 1_000;
    private static final int MAX_CONSUMERS = 3_000;

    private final List<TopicRow> topics = new ArrayList<>();
    private final Map<List<String>, ConsumerRow> consumers = new HashMap<>();

    /** @param counters include partitions that this node no longer leads, so that sums never fall */
    record TopicRow(TopicStats stats, List<PartitionCounters> counters) {
        long sum(ToLongFunction<PartitionCounters> value) {
            return counters.stream().mapToLong(value).sum();
        }

        Families.Histogram sizes() {
            double[] bounds = DoubleStream.concat(
                            PartitionCounters.SIZE_BOUNDS.stream().mapToDouble(Integer::doubleValue),
                            DoubleStream.of(Double.POSITIVE_INFINITY))
                    .toArray();
            long[] counts = IntStream.range(0, bounds.length)
                    .mapToLong(bucket -> sum(each -> each.ofSize(bucket)))
                    .toArray();
            return new Families.Histogram(
                    bounds, counts, (double) sum(each -> each.in().bytes()));
        }
    }

    record ConsumerRow(
            String group, String topic, Backlog backlog, long messagesOut, long bytesOut, long deadLettered) {
        boolean isRetry() {
            return SystemTopic.RETRY.matches(topic);
        }

        private ConsumerRow plus(ConsumerRow other) {
            return new ConsumerRow(
                    group,
                    topic,
                    backlog.plus(other.backlog),
                    messagesOut + other.messagesOut,
                    bytesOut + other.bytesOut,
                    deadLettered + other.deadLettered);
        }
    }

    /** @param local a snapshot of this node's report alone */
    UsageRows(ClusterStats local, Map<GroupId, PartitionCounters> counters) {
        Map<Long, List<PartitionCounters>> byTopic = new HashMap<>();
        counters.forEach((id, each) ->
                byTopic.computeIfAbsent(id.topicUid(), uid -> new ArrayList<>()).add(each));
        Set<String> elsewhere = new HashSet<>();
        for (TopicStats topic : local.topics()) {
            List<PartitionCounters> counted = byTopic.get(topic.topic().uid());
            if (counted == null) {
                elsewhere.add(topic.name());
                continue;
            }
            topics.add(new TopicRow(topic, counted));
            counted.forEach(partition -> partition
                    .groups()
                    .forEach((name, group) -> add(new ConsumerRow(
                            GroupKeys.group(name),
                            GroupKeys.topic(name, topic.name()),
                            Backlog.NONE,
                            group.out().messages(),
                            group.out().bytes(),
                            group.deadLettered().get()))));
        }
        for (GroupStats group : local.groups()) {
            for (SubscriptionStats each : group.topics()) {
                if (!elsewhere.contains(each.topic())) {
                    add(new ConsumerRow(group.name(), each.topic(), each.backlog(), 0, 0, 0));
                }
            }
        }
    }

    private void add(ConsumerRow row) {
        consumers.merge(List.of(row.group(), row.topic()), row, ConsumerRow::plus);
    }

    /** Those that have received the most bytes. */
    List<TopicRow> topics() {
        if (topics.size() <= MAX_NAMES) {
            return topics;
        }
        // Counters change during a sort, so their values are read first.
        return topics.stream()
                .map(row -> Map.entry(-row.sum(each -> each.in().bytes()), row))
                .sorted(Map.Entry.comparingByKey())
                .limit(MAX_NAMES)
                .map(Map.Entry::getValue)
                .toList();
    }

    /** Those with the greatest lag, and then with the most deliveries. */
    List<ConsumerRow> consumers() {
        List<ConsumerRow> sorted = new ArrayList<>(consumers.values());
        sorted.sort(Comparator.<ConsumerRow>comparingLong(row -> -row.backlog().lag())
                .thenComparingLong(row -> -row.messagesOut()));
        List<ConsumerRow> shown = new ArrayList<>();
        Set<String> groupNames = new HashSet<>();
        Set<String> topicNames = new HashSet<>();
        for (ConsumerRow row : sorted) {
            if (shown.size() < MAX_CONSUMERS && fits(groupNames, row.group()) && fits(topicNames, row.topic())) {
                groupNames.add(row.group());
                topicNames.add(row.topic());
                shown.add(row);
            }
        }
        return shown;
    }

    private static boolean fits(Set<String> names, String name) {
        return names.size() < MAX_NAMES || names.contains(name);
    }
}
