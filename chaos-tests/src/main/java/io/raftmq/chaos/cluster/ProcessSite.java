package io.raftmq.chaos.cluster;

import io.raftmq.chaos.network.Network;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/** One site of a process cluster. Faults of the link to the other site need a {@link ProcessCluster#networked} cluster. */
public record ProcessSite(ProcessCluster cluster, String name, List<Integer> nodes) {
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

    private Network network() {
        return cluster.network().orElseThrow(() -> new ClusterException("the cluster has no relays"));
    }
}
