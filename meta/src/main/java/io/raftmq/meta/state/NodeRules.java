package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.DrainNodeRequest;
import io.raftmq.client.wire.proto.DrainNodeResponse;
import io.raftmq.client.wire.proto.NodeHeartbeatRequest;
import io.raftmq.client.wire.proto.NodeHeartbeatResponse;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.proto.RegisterNodeResponse;
import io.raftmq.client.wire.proto.RemoveNodeRequest;
import io.raftmq.client.wire.proto.RemoveNodeResponse;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.NodeEndpoints;
import io.raftmq.meta.placement.NodeReports;
import io.raftmq.meta.placement.Repair;
import io.raftmq.meta.placement.Standbys;
import io.raftmq.meta.proto.FeatureLevelRaised;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.NodeDrainingChanged;
import io.raftmq.meta.proto.NodeLimitDeclared;
import io.raftmq.meta.proto.NodeLivenessChanged;
import io.raftmq.meta.proto.NodeRegistered;
import io.raftmq.meta.proto.NodeRemoved;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.NodeValues;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides about nodes: registration, liveness, draining and removal. */
final class NodeRules {
    private static final int MAX_TOO_LARGE = 10_000;

    private final int heartbeatMs;
    private final int supported;

    NodeRules(int heartbeatMs, int supported) {
        this.heartbeatMs = heartbeatMs;
        this.supported = supported;
    }

    Decision register(RegisterNodeRequest request, MetadataImage image, LeaderMemory memory, long now) {
        int limit = replicaLimit(request.getNode().getMaxReplicas());
        String site = request.getNode().getSite();
        SiteAdmission.Admitted admitted = SiteAdmission.register(
                Registration.of(request, image, memory.nodes(), now), site, image, memory.reports(), supported);
        Node node = admitted.node().withMaxReplicas(recorded(limit, image));
        memory.reports().declared(node.id(), limit, site);
        memory.nodes().heard(node.id(), now);
        List<MetaRecord> records = new ArrayList<>(admitted.records());
        records.add(MetaRecord.newBuilder()
                .setNodeRegistered(NodeRegistered.newBuilder().setNode(NodeValues.of(node)))
                .build());
        Collection<Node> after = image.nodes().with(node.id(), node).values();
        boolean completes = image.nodes().values().stream().anyMatch(n -> !n.registered())
                && after.stream().allMatch(Node::registered);
        if (completes) {
            startingLevel(image, after).ifPresent(records::add);
        }
        return new Decision(
                records,
                committed -> RegisterNodeResponse.newBuilder()
                        .setEpoch(node.epoch())
                        .setIncarnation(node.incarnation())
                        .setHeartbeatMs(heartbeatMs)
                        .build());
    }

    Decision heartbeat(NodeHeartbeatRequest request, MetadataImage image, LeaderMemory memory, long now) {
        Node node = current(image, request.getNodeId(), request.getEpoch());
        Bounds.atMost("corrupt replicas", request.getDamagedCount(), Bounds.MAX_DAMAGED);
        int limit = replicaLimit(request.getMaxReplicas());
        NodeEndpoints endpoints = request.getRaft().isEmpty()
                ? node.endpoints()
                : Registration.endpoints(node, request.getRaft(), request.getListenersList(), image);
        SiteAdmission.Admitted named = SiteAdmission.name(node.withEndpoints(endpoints), request.getSite(), image);
        memory.reports().declared(node.id(), limit, request.getSite());
        memory.nodes().heard(node.id(), now);
        memory.reports()
                .heard(
                        node.id(),
                        request.getDamagedList().stream()
                                .map(damaged -> new GroupId(damaged.getTopicUid(), damaged.getPartition()))
                                .collect(Collectors.toSet()),
                        request.getDiskUsedPercent(),
                        now);
        memory.reports()
                .missesLinks(
                        node.id(),
                        request.getUnreachedNodesList().stream()
                                .filter(image.nodes()::containsKey)
                                .collect(Collectors.toSet()));
        memory.reports().measured(node.id(), request.hasDisk() ? request.getDisk() : null, now);
        List<MetaRecord> records = new ArrayList<>(named.records());
        if (!named.node().equals(node)) {
            // It registered before the level was raised; first, as it replaces the whole node
            records.add(MetaRecord.newBuilder()
                    .setNodeRegistered(NodeRegistered.newBuilder().setNode(NodeValues.of(named.node())))
                    .build());
        }
        if (!node.alive()) {
            records.add(liveness(node, true).build());
        }
        if (recorded(limit, image) != node.maxReplicas()) { // it registered before the level was raised
            records.add(MetaRecord.newBuilder()
                    .setNodeLimitDeclared(
                            NodeLimitDeclared.newBuilder().setId(node.id()).setMaxReplicas(limit))
                    .build());
        }
        NodeHeartbeatResponse.Builder answer = NodeHeartbeatResponse.newBuilder();
        if (request.getDisk().getLacksReplicas()) {
            Repair.tooLarge(image, memory.reports().at(now), node.id())
                    .limit(MAX_TOO_LARGE)
                    .forEach(answer::addTooLarge);
        }
        return new Decision(records, committed -> answer.build());
    }

    private static int replicaLimit(int declared) {
        Bounds.check(declared >= 0, "max_replicas must not be negative: " + declared);
        return declared;
    }

    /** Older nodes would drop the limit while they replay, and their state would then differ from the others'. */
    private static int recorded(int limit, MetadataImage image) {
        return image.featureLevel() >= FeatureLevel.INTEGRITY ? limit : 0;
    }

    Decision drain(DrainNodeRequest request, MetadataImage image, NodeReports reports) {
        Node node = known(image, request.getNodeId());
        boolean draining = !request.getUndo();
        if (draining && image.sites().isStandby(node)) {
            SiteRules.checkNoSwitch("node " + node.id() + " cannot be drained", image);
            Standbys.checkDrain(image, reports, node);
        } else if (draining) {
            checkThereIsRoom(image, node.id());
            Repair.checkCapacityForDrain(image, reports, node.id());
        }
        DrainNodeResponse answer = DrainNodeResponse.newBuilder()
                .setPartitionsLeft(replicasOn(image, node.id()))
                .build();
        if (node.draining() == draining) {
            return Decision.unchanged(answer);
        }
        return Decision.one(
                MetaRecord.newBuilder()
                        .setNodeDrainingChanged(NodeDrainingChanged.newBuilder()
                                .setId(node.id())
                                .setDraining(draining)),
                answer);
    }

    /** Such a drain would not end, and topics made meanwhile would have a replica less for good. */
    private static void checkThereIsRoom(MetadataImage image, int id) {
        long bound = Repair.bound(image, id);
        if (bound > 0) {
            throw new MetaException(
                    ErrorCode.INVALID_PLACEMENT,
                    bound + " partitions of node " + id
                            + " cannot be moved because every other live node that is not draining already has a replica:"
                            + " start another node first");
        }
    }

    Decision remove(RemoveNodeRequest request, MetadataImage image, LeaderMemory memory, long now) {
        Node node = known(image, request.getNodeId());
        int left = replicasOn(image, node.id());
        Bounds.check(
                left == 0, "node " + node.id() + " still has " + Counts.of(left, "partition") + ": drain it first");
        Bounds.check(
                !node.alive() && !memory.nodes().fresh(node.id(), now),
                "node " + node.id()
                        + " is alive; stop it first, and wait until raftmq cluster describe shows it as dead");
        return Decision.one(
                MetaRecord.newBuilder().setNodeRemoved(NodeRemoved.newBuilder().setId(node.id())),
                RemoveNodeResponse.getDefaultInstance());
    }

    /** Nodes that have become silent are dead from now on. */
    static List<MetaRecord> deaths(MetadataImage image, LeaderMemory memory, long now) {
        return memory.nodes().silent(image, now).stream()
                .map(node -> liveness(node, false).build())
                .toList();
    }

    /** The node of a registration that is still the newest of its id. */
    static Node current(MetadataImage image, int id, long epoch) {
        Node node = known(image, id);
        if (node.epoch() != epoch) {
            throw new MetaException(
                    ErrorCode.FENCED,
                    "node " + id + " has registered again (current epoch " + node.epoch() + ", request epoch " + epoch
                            + ")");
        }
        return node;
    }

    private static Node known(MetadataImage image, int id) {
        return image.node(id)
                .orElseThrow(() -> new MetaException(ErrorCode.UNKNOWN_NODE, "no node " + id + " is registered"));
    }

    private static int replicasOn(MetadataImage image, int id) {
        return (int) image.partitions().values().stream()
                .filter(partition -> partition.touches(id))
                .count();
    }

    private static MetaRecord.Builder liveness(Node node, boolean alive) {
        return MetaRecord.newBuilder()
                .setNodeLivenessChanged(
                        NodeLivenessChanged.newBuilder().setId(node.id()).setAlive(alive));
    }

    /** Once all the initial nodes are there, the cluster begins at the highest level that all of them know. */
    private Optional<MetaRecord> startingLevel(MetadataImage image, Collection<Node> nodes) {
        int common = Math.min(
                supported, nodes.stream().mapToInt(Node::maxFeatureLevel).min().orElse(image.featureLevel()));
        if (common <= image.featureLevel()) {
            return Optional.empty();
        }
        return Optional.of(MetaRecord.newBuilder()
                .setFeatureLevelRaised(FeatureLevelRaised.newBuilder().setLevel(common))
                .build());
    }
}
