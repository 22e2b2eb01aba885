package io.raftmq.broker.cluster;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.runtime.MetadataService;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether this node was removed, or its data directory replaced, while it was down. Its metadata replica has then left the
 * group and never hears of a leader, so the other nodes are asked until it does. A removed node stops. A replaced directory is told
 * the leader, which accepts it again unless the replacement is running. Runs on the node's timer.
 */
public final class ReturnCheck {
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final BrokerConfig config;
    private final int incarnation;
    private final MetadataService meta;
    private final PeerLinks links;
    private final MetadataForwarder forwarder;
    private final NodeAgent agent;
    private final ScheduledExecutorService timer;
    private boolean replaced;
    private boolean done;

    public ReturnCheck(
            BrokerConfig config,
            int incarnation,
            MetadataService meta,
            PeerLinks links,
            MetadataForwarder forwarder,
            NodeAgent agent,
            ScheduledExecutorService timer) {
        this.config = config;
        this.incarnation = incarnation;
        this.meta = meta;
        this.links = links;
        this.forwarder = forwarder;
        this.agent = agent;
        this.timer = timer;
    }

    public void start() {
        if (!timer.isShutdown()) {
            timer.schedule(this::ask, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        }
    }

    private void ask() {
        if (agent.hasEnded() || meta.leader().isPresent()) {
            done = true;
            forwarder.useWhileLeaderless(Optional.empty());
            return;
        }
        for (Endpoint other : others()) {
            var unused = links.call(other.host(), other.port(), ApiKey.METADATA, MetadataSpread.LOOK_UP, INTERVAL)
                    .thenAcceptAsync(this::heard, timer);
        }
        start();
    }

    private Set<Endpoint> others() {
        Set<Endpoint> others = new HashSet<>();
        config.otherInitialNodes().forEach(node -> others.add(new Endpoint(node.host(), node.clientPort())));
        meta.image().nodes().values().stream()
                .filter(node -> node.id() != config.nodeId() && node.registered())
                .forEach(node -> others.add(node.client()));
        return others;
    }

    private void heard(MetadataResponse cluster) {
        boolean upToDate = ErrorCode.of(cluster.getTopics(0).getError()) == ErrorCode.UNKNOWN_TOPIC;
        if (done || agent.hasEnded() || !upToDate) {
            return;
        }
        Optional<NodeInfo> self = node(cluster, config.nodeId());
        if (self.isEmpty() && hasRegistered()) {
            agent.stop("node " + config.nodeId()
                    + " was removed from the cluster: to add it again, start it with an empty data directory");
            return;
        }
        replaced |= self.filter(this::isAnotherDirectory).isPresent();
        if (replaced) {
            forwarder.useWhileLeaderless(node(cluster, cluster.getMetaLeader()));
        }
    }

    /** A founder is not listed before its first registration. */
    private boolean hasRegistered() {
        return meta.image()
                .node(config.nodeId())
                .filter(node -> node.registered())
                .isPresent();
    }

    private boolean isAnotherDirectory(NodeInfo node) {
        return node.getIncarnation() != incarnation
                || !Endpoint.parse(node.getRaft()).equals(new Endpoint(config.advertisedHost(), config.raftPort()));
    }

    private static Optional<NodeInfo> node(MetadataResponse cluster, int id) {
        return cluster.getNodesList().stream()
                .filter(node -> node.getId() == id)
                .findFirst();
    }
}
