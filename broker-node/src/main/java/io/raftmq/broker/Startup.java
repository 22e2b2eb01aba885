package io.raftmq.broker;

import io.raftmq.broker.cluster.identity.Founder;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.NodeEndpoint;
import io.raftmq.broker.config.NodeSizing;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.client.wire.proto.ListenerInfo;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.client.wire.tls.PemFile;
import io.raftmq.meta.model.ClusterSettings;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.runtime.InitialNode;
import io.raftmq.meta.runtime.MetadataOptions;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.commitlog.api.CommitLogOptions;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.transport.TransportOptions;
import io.raftmq.store.transport.net.NodeTls;
import io.raftmq.store.transport.net.PeerLocations;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Says in the other modules' words what the configuration and the identity say. */
final class Startup {

    private static final long EXTENT_BYTES = 32L << 20;

    private Startup() {}

    /** What this process says of itself when it registers. */
    static RegisterNodeRequest registration(
            BrokerConfig config, Identity identity, int clientPort, List<ListenerInfo> listeners) {
        int level = config.featureLevel() == 0
                ? FeatureLevel.SUPPORTED
                : Math.min(config.featureLevel(), FeatureLevel.SUPPORTED);
        return RegisterNodeRequest.newBuilder()
                .setDirectory(identity.directory().toString())
                .setNode(NodeInfo.newBuilder()
                        .setId(config.nodeId())
                        .setHost(config.advertisedHost())
                        .setPort(config.defaultListener().client().advertisedOr(clientPort))
                        .addAllListeners(listeners)
                        .setRaft(config.advertisedHost() + ":" + config.raftPort())
                        .setHttp(config.httpPort() > 0 ? config.advertisedHost() + ":" + config.httpPort() : "")
                        .setRack(config.rack())
                        .setSite(config.startupValues().text(Setting.NODE_SITE))
                        .setMaxFeatureLevel(level)
                        .setMaxReplicas(config.limits().replicaLimit()))
                .build();
    }

    static RaftStoreOptions storeOptions(
            BrokerConfig config, Path directory, Identity identity, PeerAddress self, PeerLocations locations)
            throws IOException {
        RaftStoreOptions options = RaftStoreOptions.of(directory, identity.clusterId(), self);
        BrokerConfig.Storage storage = config.storage();
        long maxBytes = storage.maxBytes() < 0 ? Long.MAX_VALUE : storage.maxBytes();
        CommitLogOptions log = options.commitLog()
                .withSegments(storage.segmentBytes(), Math.min(EXTENT_BYTES, storage.segmentBytes()))
                .withLimits(maxBytes, DiskWatch.MIN_FREE_BYTES, BrokerConfig.Storage.RESERVED_SEGMENTS)
                .withSpareBytes(storage.spareBytes())
                .withDirect(storage.direct());
        TransportOptions transport = options.transport()
                .withBindTo(new InetSocketAddress(config.listenHost(), config.raftPort()))
                .withCopyBytesPerSecond(config.limits().copyBytesPerSecond());
        transport = transport.withConnections(
                transport.connections().withTls(tls(config.raftTls())).withLocations(locations));
        NodeSizing sizing = NodeSizing.of(config);
        return options.withCommitLog(log)
                .withTransport(transport)
                .withState(new RaftStoreOptions.StateMemory(
                        sizing.stateCacheBytes(),
                        sizing.stateWriteBufferBytes(),
                        options.state().flushInterval(),
                        sizing.stateJobs()));
    }

    static NodeTls tls(BrokerConfig.RaftTls tls) throws IOException {
        NodeTls.Mode mode = NodeTls.Mode.valueOf(tls.mode().toUpperCase(Locale.ROOT));
        if (mode == NodeTls.Mode.OFF) {
            return NodeTls.OFF;
        }
        try {
            X509Certificate[] chain = PemFile.chain(tls.certificate());
            return NodeTls.of(
                    mode,
                    chain,
                    PemFile.key(tls.key(), chain[0].getPublicKey()),
                    PemFile.certificates(tls.authority()));
        } catch (IOException e) {
            throw new IOException("TLS between nodes: " + e.getMessage(), e);
        }
    }

    /**
     * A founder starts with the table the cluster was formed with; who joined later waits to be added. The table is for the very first
     * start. Later on {@code cluster.initial} may name others, for nodes are replaced, and then it is left out.
     */
    static MetadataOptions metadataOptions(BrokerConfig config, Identity identity, PeerAddress self) {
        List<InitialNode> founders = new ArrayList<>();
        if (identity.isFounder() && identity.founders().stream().allMatch(founder -> isNamed(config, founder))) {
            for (Founder founder : identity.founders()) {
                founders.add(new InitialNode(
                        founder.nodeId(),
                        founder.directory(),
                        founder.nodeId() == config.nodeId() ? self : raftAddress(config, founder.nodeId())));
            }
        }
        BrokerConfig.TopicDefaults topics = config.topicDefaults();
        return MetadataOptions.of(config.nodeId(), founders)
                .withRebuildAfter(config.limits().rebuildAfter())
                .withSettings(new ClusterSettings(
                                topics.autoCreate(), topics.partitions(), ClusterSettings.DEFAULT.defaultReplication())
                        .keepingDeadLettersFor(topics.retentionMs()));
    }

    private static boolean isNamed(BrokerConfig config, Founder founder) {
        return founder.nodeId() == config.nodeId()
                || config.initialNodes().stream().anyMatch(node -> node.id() == founder.nodeId());
    }

    /** The client endpoint of the node at a peer address, as the newest image has it. */
    static Function<PeerAddress, @Nullable LeaderHint> endpoints(Supplier<MetadataImage> image) {
        return peer -> image.get()
                .nodeAt(peer)
                .filter(node -> node.client().port() > 0)
                .map(node -> LeaderHint.newBuilder()
                        .setNodeId(node.id())
                        .setHost(node.client().host())
                        .setPort(node.client().port())
                        .build())
                .orElse(null);
    }

    private static PeerAddress raftAddress(BrokerConfig config, int id) {

        NodeEndpoint node = config.initialNodes().stream()
                .filter(initial -> initial.id() == id)
                .findFirst()
                .orElseThrow();
        return new PeerAddress(node.host(), node.raftPort(), 0);
    }
}
