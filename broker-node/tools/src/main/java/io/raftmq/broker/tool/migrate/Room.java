package io.raftmq.broker.tool.migrate;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.client.ClusterDescription;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.wire.DiskRoom;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Keeps the copies within each node's {@link DiskRoom}. A node that has never reported is left out. Thread-safe. */
final class Room {
    /** An allowance for a message's index entries. */
    private static final int INDEX_BYTES = 32;

    private static final int DEFAULT_REPLICAS = 3;
    /** Longer than a node takes to notice a write. */
    private static final long MEASURE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final Target target;
    private final Map<Integer, Long> left = new HashMap<>();
    /** Since each node's last report. Its next one may not include them yet. */
    private final Map<Integer, Long> written = new HashMap<>();

    private final Map<String, TopicDescription> topics = new HashMap<>();
    private long dueNanos = System.nanoTime();

    Room(Target target) {
        this.target = target;
    }

    static long cost(int bytes, int messages) {
        return bytes + (long) INDEX_BYTES * messages;
    }

    /** One line for each node that cannot take its share. Partitions that do not exist yet are taken to spread evenly. */
    synchronized List<String> shortages(Collection<TopicSurvey> surveys) {
        measure();
        List<Integer> nodes = target.admin().describeCluster().nodes().stream()
                .filter(node -> node.alive() && !node.draining() && !node.standby())
                .map(ClusterDescription.Node::id)
                .toList();
        Map<Integer, Long> needed = new TreeMap<>();
        for (TopicSurvey survey : surveys) {
            List<TopicDescription.Partition> existing = target.admin()
                    .describeTopic(TopicNames.toNative(survey.topic()))
                    .map(TopicDescription::partitions)
                    .orElse(List.of());
            int replicas = existing.isEmpty()
                    ? DEFAULT_REPLICAS
                    : existing.get(0).replicas().size();
            survey.bytes().forEach((partition, bytes) -> {
                List<Integer> holders = partition < existing.size()
                        ? holders(existing.get(partition))
                        : nodes.stream()
                                .sorted(Comparator.comparing(node -> needed.getOrDefault(node, 0L)))
                                .limit(replicas)
                                .toList();
                holders.forEach(node -> needed.merge(node, bytes, Long::sum));
            });
        }
        List<String> shortages = new ArrayList<>();
        needed.forEach((node, bytes) -> {
            if (bytes > roomOf(node)) {
                shortages.add(DiskRoom.shortfall(node, bytes, roomOf(node)));
            }
        });
        return shortages;
    }

    /** @throws IllegalStateException if a replica's node lacks the room now */
    synchronized void take(TargetPartition partition, int bytes, int messages) {
        measure();
        TopicDescription known = partition.topic();
        TopicDescription topic = topics.computeIfAbsent(
                known.name(), name -> target.admin().describeTopic(name).orElse(known));
        List<Integer> nodes =
                holders((partition.partition() < topic.partitions().size() ? topic : known)
                        .partitions()
                        .get(partition.partition()));
        long cost = cost(bytes, messages);
        for (int node : nodes) {
            if (cost > roomOf(node)) {
                throw new IllegalStateException(
                        "copying is paused until there is room: " + DiskRoom.shortfall(node, cost, roomOf(node)));
            }
        }
        for (int node : nodes) {
            left.computeIfPresent(node, (id, room) -> room - cost);
            written.merge(node, cost, Long::sum);
        }
    }

    private long roomOf(int node) {
        return Math.max(0, left.getOrDefault(node, Long.MAX_VALUE));
    }

    private static List<Integer> holders(TopicDescription.Partition partition) {
        return Stream.concat(partition.replicas().stream(), partition.targetReplicas().stream())
                .distinct()
                .toList();
    }

    private void measure() {
        if (System.nanoTime() - dueNanos >= 0) {
            ((ClusterAdmin) target.admin())
                    .diskRoom()
                    .forEach((node, room) ->
                            left.put(node, room - Objects.requireNonNullElse(written.remove(node), 0L)));
            topics.clear();
            dueNanos = System.nanoTime() + MEASURE_NANOS;
        }
    }
}
