package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.RaftGroup;

/** The metrics that say whether another node can be missed: what leaders know of the other replicas, and who has no leader. */
final class ReplicaMetrics {
    /** Who lacks no more entries than that has them in a moment. */
    private static final long CLOSE_BEHIND = 1_000;

    private ReplicaMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        Gauge.builder("raftmq.partitions.under.replicated", node, ReplicaMetrics::underReplicated)
                .description("Partitions this node leads that have a missing, offline or lagging replica")
                .register(registry);
        Gauge.builder("raftmq.partitions.leaderless", node, NodeView::leaderless)
                .description("Partitions whose replica on this node has no known leader")
                .register(registry);
        Gauge.builder(
                        "raftmq.partitions.limit",
                        node,
                        n -> n.host().replicaLimit().limit())
                .description("Partition replicas this node can hold")
                .register(registry);
        Gauge.builder(
                        "raftmq.partitions.over.limit",
                        node,
                        n -> n.host().replicaLimit().waiting().size())
                .description("Replicas assigned to this node but not started because of its replica limit")
                .register(registry);
    }

    private static double underReplicated(NodeView node) {
        MetadataImage image = node.meta().image();
        return node.partitions().all().stream()
                .filter(partition -> partition.status().leads() && lacksReplica(partition, image))
                .count();
    }

    private static boolean lacksReplica(PartitionRuntime led, MetadataImage image) {
        RaftGroup group = led.group();
        Partition known = image.partition(led.id()).orElse(null);
        return group != null
                && known != null
                && (known.isRebuilding()
                        || known.replicas().size() < known.goal().size()
                        || !known.replicas().stream().allMatch(replica -> keepsUp(replica, group, image)));
    }

    /** What the leader knows of a node that is gone, or has lost its directory, is how far it was when it was there. */
    private static boolean keepsUp(Replica replica, RaftGroup leader, MetadataImage image) {
        return replica.peer().equals(leader.self())
                || (image.node(replica.node())
                                .filter(node -> node.alive() && node.peer().equals(replica.peer()))
                                .isPresent()
                        && leader.lag(replica.peer())
                                .filter(entries -> entries <= CLOSE_BEHIND)
                                .isPresent());
    }
}
