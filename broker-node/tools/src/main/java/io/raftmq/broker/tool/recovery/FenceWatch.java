package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.HandshakeResponse;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.threads.Periodic;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether the cluster was recovered without this node, and then fences the data directory and stops the node. The
 * survivors refuse such a node anyway; this keeps lost nodes that return together from serving clients as the old cluster. It asks
 * every node once at the start, and after that only those that seem to be down. Runs on the node's timer.
 */
public final class FenceWatch {
    private static final Logger LOG = LoggerFactory.getLogger(FenceWatch.class);
    private static final Duration INTERVAL = Duration.ofSeconds(2);

    private final BrokerConfig config;
    private final String clusterId;
    private final MetadataService meta;
    private final PeerLinks links;
    private final Consumer<String> stopNode;
    private boolean asked;
    private boolean fenced;

    public FenceWatch(
            BrokerConfig config, String clusterId, MetadataService meta, PeerLinks links, Consumer<String> stopNode) {
        this.config = config;
        this.clusterId = clusterId;
        this.meta = meta;
        this.links = links;
        this.stopNode = stopNode;
    }

    public void start(ScheduledExecutorService timer) {
        Periodic.start(timer, () -> ask(timer), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private void ask(Executor timer) {
        boolean all = !asked || meta.leader().isEmpty();
        asked = true;
        Set<Endpoint> addresses = new HashSet<>();
        for (Node node : meta.image().nodes().values()) {
            if (node.id() != config.nodeId() && node.registered() && (all || !node.alive())) {
                addresses.add(node.client());
            }
        }
        if (all) {
            config.otherInitialNodes().forEach(node -> addresses.add(new Endpoint(node.host(), node.clientPort())));
        }
        for (Endpoint address : addresses) {
            var unused = links.call(address.host(), address.port(), ApiKey.HANDSHAKE, links.introduction(), INTERVAL)
                    .thenAcceptAsync(this::heard, timer);
        }
    }

    private void heard(HandshakeResponse other) {
        if (fenced || !ClusterLineage.replaces(other.getClusterId(), clusterId)) {
            return;
        }
        fenced = true;
        RecoveryFiles files = new RecoveryFiles(config.dataDir());
        try {
            files.fence(other.getClusterId());
        } catch (RecoveryException e) {
            LOG.error("node {}: the fence is not recorded: {}", config.nodeId(), e.getMessage());
        }
        stopNode.accept(files.fencedMessage());
    }
}
