package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ListenerInfo;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.model.Directory;
import io.raftmq.meta.model.DirectoryRefusals;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.NodeEndpoints;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.PeerAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;

/**
 * Gives a registering node its identity. A data directory keeps the peer address it was first given; an unknown
 * directory gets one that nobody ever had, since what it does not remember it must not vote on.
 */
final class Registration {
    private static final int MAX_LISTENERS = 8;

    private Registration() {}

    /** The node as it is after the registration, or a refusal. */
    static Node of(RegisterNodeRequest request, MetadataImage image, NodeLiveness liveness, long now) {
        NodeInfo info = request.getNode();
        Bounds.range("node id", info.getId(), 1, Bounds.MAX_NODE_ID);
        Endpoint raft = endpoint("raft", info.getRaft());
        Endpoint client = endpoint("client", info.getHost() + ":" + info.getPort());
        String http =
                info.getHttp().isEmpty() ? "" : endpoint("http", info.getHttp()).toString();
        UUID directory = uuid(request.getDirectory());
        checkLevel(info, image);
        checkIpv6(info.getId(), client.isIpv6() || raft.isIpv6() || http.startsWith("["), image);
        checkEndpointFree(info.getId(), raft, image);

        Optional<Node> known = image.node(info.getId());
        if (known.isEmpty()) {
            Bounds.atMost("nodes", image.nodes().size() + 1, Bounds.MAX_NODES, Limit.NODES);
        }
        known.ifPresent(node -> checkNotRunning(node, directory, liveness, now));
        Node node = new Node(
                info.getId(),
                directories(known, directory, raft, image),
                client,
                http,
                Bounds.rack(info.getRack()),
                known.map(Node::epoch).orElse(0L) + 1,
                true,
                known.map(Node::draining).orElse(false),
                info.getMaxFeatureLevel());
        if (request.hasIncarnation() && request.getIncarnation() != node.incarnation()) {
            throw Bounds.invalid(
                    known.isEmpty() ? DirectoryRefusals.removed(node.id()) : DirectoryRefusals.unknown(node.id()));
        }
        return node.withEndpoints(endpoints(node, info.getRaft(), info.getListenersList(), image));
    }

    /** What is recorded of a node's further addresses. Below their feature level nothing is: older nodes would drop it in replay. */
    static NodeEndpoints endpoints(Node node, String raftAddress, List<ListenerInfo> listeners, MetadataImage image) {
        Bounds.atMost("listeners", listeners.size(), MAX_LISTENERS);
        Map<String, Endpoint> byName = new HashMap<>();
        for (ListenerInfo listener : listeners) {
            Bounds.check(
                    listener.getName().matches("[a-z][a-z0-9]{0,31}"),
                    "invalid listener name: " + Bounds.quoted(listener.getName()));
            byName.put(listener.getName(), endpoint("listener", listener.getHost() + ":" + listener.getPort()));
        }
        Endpoint raft = endpoint("raft", raftAddress);
        return image.featureLevel() < FeatureLevel.ADDRESSES
                ? NodeEndpoints.NONE
                : new NodeEndpoints(raft.equals(Endpoint.of(node.peer())) ? Endpoint.UNKNOWN : raft, byName);
    }

    /** Older nodes cannot replay an IPv6 address. A cluster that was formed with one has no such nodes. */
    private static void checkIpv6(int id, boolean usesIpv6, MetadataImage image) {
        if (usesIpv6
                && image.featureLevel() < FeatureLevel.ADDRESSES
                && image.nodes().values().stream().noneMatch(node -> node.raft().isIpv6())) {
            throw new MetaException(
                    ErrorCode.FEATURE_LEVEL,
                    "node " + id + " advertises an IPv6 address, which needs feature level " + FeatureLevel.ADDRESSES
                            + ": upgrade all nodes on IPv4, then run raftmq cluster alter --feature-level "
                            + FeatureLevel.ADDRESSES);
        }
    }

    private static List<Directory> directories(Optional<Node> known, UUID id, Endpoint raft, MetadataImage image) {
        List<Directory> directories =
                new ArrayList<>(known.map(Node::directories).orElse(List.of()));
        Optional<Directory> remembered = known.flatMap(node -> node.directory(id));
        Directory current = remembered.orElseGet(() -> new Directory(id, nextPeer(raft, image)));
        Endpoint registered = known.filter(node -> node.directory().equals(current))
                .map(Node::raft)
                .orElse(Endpoint.of(current.peer()));
        if (!registered.equals(raft) && image.nodes().size() > 1) {
            throw Bounds.invalid(
                    "this data directory is registered with Raft address "
                            + registered + ", not " + raft
                            + ": restore advertised.host and raft.port. Only the node of a single-node cluster can change its Raft address");
        }
        directories.remove(current);
        directories.add(current);
        return directories.subList(
                Math.max(0, directories.size() - Bounds.MAX_DIRECTORIES_PER_NODE), directories.size());
    }

    private static PeerAddress nextPeer(Endpoint raft, MetadataImage image) {
        Integer next = image.incarnations().get(raft.toString());
        return new PeerAddress(raft.host(), raft.port(), next == null ? 0 : next);
    }

    private static void checkNotRunning(Node node, UUID directory, NodeLiveness liveness, long now) {
        boolean another = !node.directory().id().equals(directory);
        if (another && liveness.fresh(node.id(), now)) {
            throw MetaException.later(
                    ErrorCode.NODE_ID_IN_USE,
                    "node id " + node.id()
                            + " is in use: a process with another data directory just sent a heartbeat from "
                            + node.client()
                            + ". Give this node a unique id; if that process was stopped, retry after it is declared dead",
                    Math.max(1, liveness.freshForMs(node.id(), now)));
        }
    }

    private static void checkLevel(NodeInfo info, MetadataImage image) {
        if (info.getMaxFeatureLevel() < image.featureLevel()) {
            throw new MetaException(
                    ErrorCode.FEATURE_LEVEL,
                    "the cluster is at feature level " + image.featureLevel() + "; node " + info.getId()
                            + " supports levels only up to " + info.getMaxFeatureLevel() + ": run a newer version");
        }
    }

    private static void checkEndpointFree(int id, Endpoint raft, MetadataImage image) {
        for (Node other : image.nodes().values()) {

            Bounds.check(
                    other.id() == id
                            || !(Endpoint.of(other.peer()).equals(raft)
                                    || other.raft().equals(raft)),
                    "node " + other.id() + " already has the Raft address " + raft);
        }
    }

    private static Endpoint endpoint(String what, String text) {
        try {
            Endpoint endpoint = Endpoint.parse(text);
            Bounds.check(endpoint.port() > 0, "the " + what + " address needs a port: " + Bounds.quoted(text));
            return endpoint;
        } catch (IllegalArgumentException e) {
            throw Bounds.invalid("the " + what + " address must be host:port: " + Bounds.quoted(text));
        }
    }

    private static UUID uuid(String text) {
        try {
            Bounds.check(text.length() == 36, "directory must be a UUID: " + Bounds.quoted(text));
            return UUID.fromString(text);
        } catch (IllegalArgumentException e) {
            throw Bounds.invalid("directory must be a UUID: " + Bounds.quoted(text));
        }
    }
}
