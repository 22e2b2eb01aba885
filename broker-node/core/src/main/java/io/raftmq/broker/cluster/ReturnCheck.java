package io.raftmq.broker.cluster;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.meta.model.DirectoryRefusals;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.threads.Periodic;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether this node was removed, or its data directory replaced, while it was down or cut off. Its metadata replica has then
 * left the group and never hears of a leader, so the other nodes are asked while it knows none. A removed node stops. A replaced
 * directory is told the leader, which accepts it again unless the replacement is running. Runs on the node's timer.
 */
public final class ReturnCheck {
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final BrokerConfig config;
    private final MetadataService meta;
    private final PeerLinks links;
    private final MetadataForwarder forwarder;
    private final NodeAgent agent;
    private boolean replaced;

    public ReturnCheck(
            BrokerConfig config, MetadataService meta, PeerLinks links, MetadataForwarder forwarder, NodeAgent agent) {
        this.config = config;
        this.meta = meta;
        this.links = links;
        this.forwarder = forwarder;
        this.agent = agent;
    }

    public void start(ScheduledExecutorService timer) {
        Periodic.start(timer, () -> ask(timer), INTERVAL.toMillis(), INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void ask(Executor timer) {
        if (agent.hasEnded() || meta.leader().isPresent()) {
            replaced = false;
            forwarder.useWhileLeaderless(Optional.empty());
            return;
        }
        for (Endpoint other : others()) {
            var unused = links.call(other.host(), other.port(), ApiKey.METADATA, MetadataSpread.LOOK_UP, INTERVAL)
                    .thenAcceptAsync(this::heard, timer);
        }
    }

    private Set<Endpoint> others() {
        Set<Endpoint> others = new LinkedHashSet<>();
        config.otherInitialNodes().forEach(node -> others.add(new Endpoint(node.host(), node.clientPort())));
        meta.image().nodes().values().stream()
                .filter(node -> node.id() != config.nodeId() && node.registered())
                .forEach(node -> others.add(node.client()));
        return others;
    }

    private void heard(MetadataResponse cluster) {
        if (!cluster.getClusterId().equals(meta.image().clusterId())) {
            return; // an old address may belong to another cluster now
        }
        boolean upToDate = ErrorCode.of(cluster.getTopics(0).getError()) == ErrorCode.UNKNOWN_TOPIC;
        if (agent.hasEnded()
                || !upToDate
                || cluster.getMetadataIndex() < meta.image().index()) {
            return;
        }
        Optional<NodeInfo> self = node(cluster, config.nodeId());
        // A founder is not listed before its first registration.
        if (self.isEmpty()
                && meta.image().node(config.nodeId()).filter(Node::registered).isPresent()) {
            agent.stop(DirectoryRefusals.removed(config.nodeId()));
            return;
        }
        replaced |= self.filter(agent::isReplacedBy).isPresent();
        if (replaced) {
            forwarder.useWhileLeaderless(node(cluster, cluster.getMetaLeader()));
        }
    }

    private static Optional<NodeInfo> node(MetadataResponse cluster, int id) {
        return cluster.getNodesList().stream()
                .filter(node -> node.getId() == id)
                .findFirst();
    }
}
