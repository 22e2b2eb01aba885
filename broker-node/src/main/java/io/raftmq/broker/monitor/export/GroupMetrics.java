package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.MultiGauge.Row;
import io.micrometer.core.instrument.Tags;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.meta.model.Assignment;
import io.raftmq.meta.model.Assignment.Owner;
import io.raftmq.meta.model.MetadataImage;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * What each consumer group has to do, what it has lost, and how its partitions are assigned, read when it is asked for. Lags
 * and losses are of the partitions led here, so that they add up over the nodes; assignments are told by the metadata leader
 * alone.
 */
final class GroupMetrics {
    /** Groups that are told of, those with the greatest values first. */
    private static final int MAX_GROUPS = 1_000;

    private static final int PATIENCE_MS = 500;
    private static final String SKIPPED = "raftmq.group.skipped.messages";

    private final NodeView node;
    private final MeterRegistry registry;
    private final MultiGauge lag;
    private final MultiGauge assigned;
    private final MultiGauge leaving;

    GroupMetrics(NodeView node, MeterRegistry registry) {
        this.node = node;
        this.registry = registry;
        lag = gauge(
                "raftmq.group.lag",
                "Consumer lag: messages a group has not consumed, in partitions this node leads",
                registry);
        assigned = gauge(
                "raftmq.group.partitions.assigned", "Partitions assigned to a member of the consumer group", registry);
        leaving = gauge("raftmq.group.partitions.leaving", "Partitions being reassigned to another member", registry);
    }

    private static MultiGauge gauge(String name, String description, MeterRegistry registry) {
        return MultiGauge.builder(name).description(description).register(registry);
    }

    void refresh() {
        Map<String, Long> lags = lags();
        show(lag, lags);
        showSkipped(lags.keySet());
        MetadataImage image = node.meta().image();
        boolean tells = node.meta().isLeader();
        Map<String, Long> owned = new TreeMap<>();
        Map<String, Long> onTheirWay = new TreeMap<>();
        if (tells) {
            image.assignments().forEach((group, assignment) -> {
                owned.put(group, (long) assignment.owners().size());
                onTheirWay.put(group, leaving(assignment));
            });
        }
        show(assigned, owned);
        show(leaving, onTheirWay);
    }

    private static long leaving(Assignment assignment) {
        return assignment.owners().values().stream().filter(Owner::leaving).count();
    }

    /** Partitions that do not answer in time are left out: a scrape must not wait for a partition in trouble. */
    private Map<String, Long> lags() {
        List<CompletableFuture<Map<String, Long>>> answers = node.partitions().all().stream()
                .filter(partition -> partition.status().leads())
                .map(partition -> ask(
                        partition,
                        Subscribers.of(node.meta().image(), partition.id().topicUid())))
                .toList();
        CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                .completeOnTimeout(null, PATIENCE_MS, TimeUnit.MILLISECONDS)
                .join();
        Map<String, Long> sums = new TreeMap<>();
        for (CompletableFuture<Map<String, Long>> answer : answers) {
            answer.getNow(Map.of()).forEach((group, messages) -> sums.merge(group, messages, Long::sum));
        }
        return sums;
    }

    private static CompletableFuture<Map<String, Long>> ask(PartitionRuntime partition, Predicate<String> subscribes) {
        CompletableFuture<Map<String, Long>> answer = new CompletableFuture<>();
        partition.whileLeading(leader -> {
            Map<String, Long> lags = new TreeMap<>(leader.machine().groups().lags());
            lags.replaceAll((group, lag) -> subscribes.test(group) ? lag : 0L);
            answer.complete(lags);
        });
        return answer;
    }

    /** Who has lost nothing yet is shown with 0: of a counter that appears with its first loss, no rise is seen. */
    private void showSkipped(Set<String> known) {
        Set<String> groups = new HashSet<>(node.counters().skipped().groups());
        known.stream().limit(MAX_GROUPS).forEach(groups::add);
        for (FunctionCounter shown : registry.find(SKIPPED).functionCounters()) {
            if (!groups.remove(shown.getId().getTag("group"))) {
                registry.remove(shown);
            }
        }
        for (String group : groups) {
            FunctionCounter.builder(
                            SKIPPED,
                            node.counters(),
                            counters -> counters.skipped().of(group))
                    .description(
                            "Messages lost to retention, disk pressure or corruption before the group consumed them")
                    .tag("group", group)
                    .register(registry);
        }
    }

    private static void show(MultiGauge gauge, Map<String, Long> byGroup) {
        Stream<Row<?>> rows = byGroup.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue(Comparator.reverseOrder()))
                .limit(MAX_GROUPS)
                .map(entry -> Row.of(Tags.of("group", entry.getKey()), entry.getValue()));
        gauge.register(rows.toList(), true);
    }
}
