package io.raftmq.broker.net;

import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.store.transport.net.LinkReport;
import io.raftmq.store.transport.net.NodeAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Which node reaches which at one moment, by node id. A reaches B while A's requests to B are answered on the Raft port and on the
 * client port. A node that reports nothing is taken to reach all others. Immutable.
 *
 * @param self this node
 */
public record LinkMatrix(int self, Map<Integer, Member> members) {
    /** Knows of no broken link. */
    public static final LinkMatrix EMPTY = new LinkMatrix(-1, Map.of());

    /**
     * @param running whether it is known to run, so that a failure to reach it is the fault of a link
     * @param relays whether it passes requests on
     * @param noRaft the nodes that it does not reach on their Raft port
     * @param noClient those that it does not reach on their client port
     */
    public record Member(
            Endpoint client,
            boolean standby,
            boolean running,
            boolean relays,
            boolean leadsMetadata,
            Set<Integer> noRaft,
            Set<Integer> noClient) {}

    /** The requests of one running node to another are not answered, on one port or both. */
    public record BrokenLink(int from, int to, boolean raft, boolean client) {}

    /** @param metadataLeader as this node's replica knows it; one of an older release does not report its role */
    public static LinkMatrix of(
            int self, MetadataImage image, Map<NodeAddress, LinkReport> reports, int metadataLeader) {
        Map<NodeAddress, Integer> ids = new HashMap<>();
        image.nodes().values().forEach(node -> ids.put(nameOf(node), node.id()));
        Map<Integer, Member> members = new TreeMap<>();
        for (Node node : image.nodes().values()) {
            NodeAddress name = nameOf(node);
            LinkReport report = reports.get(name);
            boolean running = report != null
                    || (node.alive()
                            && reports.values().stream()
                                    .anyMatch(other -> !other.raft().contains(name)));
            members.put(
                    node.id(),
                    new Member(
                            node.client(),
                            image.sites().isStandby(node),
                            running,
                            report != null && report.role() != LinkReport.Role.STARTING,
                            report == null
                                    ? running && node.id() == metadataLeader
                                    : report.role() == LinkReport.Role.METADATA_LEADER,
                            report == null ? Set.of() : idsOf(report.raft(), ids),
                            report == null ? Set.of() : idsOf(report.forwarding(), ids)));
        }
        return new LinkMatrix(self, members);
    }

    /** The name under which the Raft transport knows a node. */
    public static NodeAddress nameOf(Node node) {
        return new NodeAddress(node.peer().host(), node.peer().port());
    }

    private static Set<Integer> idsOf(Set<NodeAddress> names, Map<NodeAddress, Integer> ids) {
        return names.stream().filter(ids::containsKey).map(ids::get).collect(Collectors.toUnmodifiableSet());
    }

    public boolean reaches(int from, int to) {
        Member member = members.get(from);
        return member == null || !(member.noRaft.contains(to) || member.noClient.contains(to));
    }

    public boolean reachesRaftPort(int from, int to) {
        Member member = members.get(from);
        return member == null || !member.noRaft.contains(to);
    }

    /** Whether each reaches the other. */
    public boolean areLinked(int one, int other) {
        return reaches(one, other) && reaches(other, one);
    }

    public boolean isRunning(int node) {
        Member member = members.get(node);
        return member != null && member.running;
    }

    /** How many running nodes of the active site a node is linked with, itself included. */
    public int links(int node) {
        return (int) members.entrySet().stream()
                .filter(other -> other.getValue().running && !other.getValue().standby)
                .filter(other -> areLinked(node, other.getKey()))
                .count();
    }

    /** Whether the metadata has a leader, and the node is not linked with it. Such a node cannot keep its metadata current. */
    public boolean isStranded(int node) {
        return linksToMetadataLeader(node) > 1;
    }

    /** The length of the shortest chain of linked nodes: the number of nodes if there is no chain, and 0 if there is no leader. */
    public int linksToMetadataLeader(int node) {
        List<Integer> near = members.entrySet().stream()
                .filter(member -> member.getValue().leadsMetadata)
                .map(Map.Entry::getKey)
                .toList();
        int links = 0;
        for (; !near.isEmpty() && !near.contains(node) && links < members.size(); links++) {
            List<Integer> nearer = near;
            near = members.keySet().stream()
                    .filter(id -> isRunning(id) && nearer.stream().anyMatch(other -> areLinked(id, other)))
                    .toList();
        }
        return links;
    }

    /** Whether a partition is no worse off if that node leads it instead of this one. */
    public boolean mayLead(int node) {
        return !isStranded(node) && links(node) >= links(self);
    }

    /** Whether this node is not linked with a running node, but can send it requests, directly or through others. */
    public boolean isBehindBrokenLink(int node) {
        return isRunning(node)
                && !areLinked(self, node)
                && (reaches(self, node) || !detour(node).isEmpty());
    }

    /** Whether this node can send a node no request, directly or through others. */
    public boolean isOutOfReach(int node) {
        return !reaches(self, node) && detour(node).isEmpty();
    }

    /** The shortest path to a node that this one does not reach: the relays, then that node. Empty if none is needed or exists. */
    List<Integer> detour(int to) {
        if (reaches(self, to) || !isRunning(to)) {
            return List.of();
        }
        // Each pair of nodes begins with another relay, which spreads the load.
        List<Integer> relays = new ArrayList<>(members.entrySet().stream()
                .filter(member -> member.getValue().relays && !member.getValue().standby)
                .map(Map.Entry::getKey)
                .filter(id -> id != self && id != to)
                .sorted(Comparator.comparingInt(id -> Math.floorMod(id + self + to, members.size())))
                .toList());
        Queue<List<Integer>> paths = new ArrayDeque<>(List.of(List.of()));
        while (!paths.isEmpty()) {
            List<Integer> path = paths.remove();
            int last = path.isEmpty() ? self : path.get(path.size() - 1);
            if (reaches(last, to)) {
                return extended(path, to);
            }
            List<Integer> next = relays.stream().filter(id -> reaches(last, id)).toList();
            relays.removeAll(next);
            next.forEach(id -> paths.add(extended(path, id)));
        }
        return List.of();
    }

    private static List<Integer> extended(List<Integer> path, int node) {
        List<Integer> longer = new ArrayList<>(path);
        longer.add(node);
        return List.copyOf(longer);
    }

    /** Whether each node of the path reaches the next. */
    boolean isIntact(List<Integer> path) {
        for (int i = 1; i < path.size(); i++) {
            if (!reaches(path.get(i - 1), path.get(i))) {
                return false;
            }
        }
        return true;
    }

    /** The running nodes that this one does not reach. */
    public List<Integer> unreached() {
        return members.keySet().stream()
                .filter(to -> !reaches(self, to) && isRunning(to))
                .toList();
    }

    /** Ordered by node. */
    public List<BrokenLink> brokenLinks() {
        List<BrokenLink> broken = new ArrayList<>();
        members.forEach((from, member) -> members.keySet().stream()
                .filter(to -> !reaches(from, to) && isRunning(to))
                .forEach(to -> broken.add(
                        new BrokenLink(from, to, member.noRaft.contains(to), member.noClient.contains(to)))));
        return broken;
    }
}
