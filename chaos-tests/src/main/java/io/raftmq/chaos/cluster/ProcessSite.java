package io.raftmq.chaos.cluster;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.network.Network;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** One site of a process cluster. Faults of the link to the other site need a {@link ProcessCluster#networked} cluster. */
public record ProcessSite(ProcessCluster cluster, String name, List<Integer> nodes) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    /** Call it before the start. The site of node 1 begins as the active one. */
    public static ProcessSite assign(ProcessCluster cluster, String name, Integer... nodes) {
        List.of(nodes).forEach(node -> cluster.layout().assignSite(node, name));
        return new ProcessSite(cluster, name, List.of(nodes));
    }

    public List<NodeLayout> layouts() {
        return nodes.stream().map(cluster.layout()::node).toList();
    }

    public String bootstrap() {
        return layouts().stream().map(NodeLayout::client).collect(Collectors.joining(","));
    }

    /** Ends a cut, and gives each pair of nodes this latency and bandwidth in each direction. */
    public void link(ProcessSite other, Duration latency, long bytesPerSecond) {
        for (int node : nodes) {
            other.nodes.forEach(peer -> network().links().shape(node, peer, latency, bytesPerSecond));
        }
    }

    /** Holds all traffic between the sites, without closing a connection. */
    public void cut(ProcessSite other) {
        for (int node : nodes) {
            other.nodes.forEach(peer -> network().links().part(node, peer));
        }
    }

    /** Kills the nodes and takes their addresses off the network. What a cut has held is discarded, and all link faults end. */
    public void destroy() {
        cluster.killAtOnce(nodes);
        nodes.forEach(network()::unplug);
        network().healAndReset();
    }

    /** Puts the client and Raft ports of a destroyed site on the network again. */
    public void reconnect() {
        for (NodeLayout node : layouts()) {
            network().open(node.id(), node.clientPort());
            network().open(node.id(), node.raftPort());
        }
    }

    /**
     * Waits until this site has applied what the other has applied now. All nodes must be running. A new partition counts once it
     * has acknowledged a request.
     */
    public void awaitCopyOf(ProcessSite active) {
        Map<String, Long> missing = active.appliedIndexes();
        Deadline.await(
                TIMEOUT,
                () -> {
                    Map<String, Long> copied = appliedIndexes();
                    missing.keySet().retainAll(active.appliedIndexes().keySet()); // a topic may have been deleted
                    missing.entrySet().removeIf(group -> copied.getOrDefault(group.getKey(), -1L) >= group.getValue());
                    return missing.isEmpty();
                },
                () -> "site " + name + " to apply " + missing + "; it is at " + appliedIndexes());
    }

    /** The highest of each group. */
    private Map<String, Long> appliedIndexes() {
        Map<String, Long> indexes = new TreeMap<>();
        for (NodeLayout node : layouts()) {
            Deadline.await(TIMEOUT, () -> addAppliedIndexes(node, indexes), () -> "the status of node " + node.id());
        }
        return indexes;
    }

    private static boolean addAppliedIndexes(NodeLayout node, Map<String, Long> indexes) {
        try {
            String status = Health.get(node, "/status");
            indexes.merge(
                    "metadata", JSON.readTree(status).at("/metadata/index").asLong(), Math::max);
            NodeReplicas.parse(status)
                    .running()
                    .forEach(replica -> indexes.merge(replica.group(), replica.applied(), Math::max));
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }

    private Network network() {
        return cluster.network().orElseThrow(() -> new ClusterException("the cluster has no relays"));
    }
}
