package io.raftmq.broker.admin;

import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** What {@code /health/ready} says of this node's replicas that have no leader. */
public final class LeaderlessLines {
    private static final int MAX_LINES = 20;

    private LeaderlessLines() {}

    public static List<String> of(NodeView node) {
        Map<Boolean, List<PartitionRuntime>> byUnavailable = node.partitions().all().stream()
                .filter(node::lacksLeader)
                .sorted(Comparator.comparing(PartitionRuntime::id))
                .collect(Collectors.partitioningBy(node::isUnavailable));
        MetadataImage image = node.meta().image();
        List<String> lines = new ArrayList<>();
        byUnavailable.forEach((unavailable, replicas) -> {
            String kind = unavailable ? "unavailable" : "no leader";
            replicas.stream()
                    .limit(MAX_LINES)
                    .map(PartitionRuntime::id)
                    .forEach(id -> lines.add(kind + " " + id + ": partition " + id.partition() + " of topic "
                            + image.topic(id.topicUid()).map(Topic::name).orElse("(deleted)")));
            if (replicas.size() > MAX_LINES) {
                lines.add(kind + ": " + (replicas.size() - MAX_LINES) + " more");
            }
        });
        return lines;
    }
}
