package io.raftmq.broker.config;

import io.raftmq.meta.model.Sites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's startup configuration: typed, validated as a whole and immutable. {@link Setting} documents each value and
 * its default.
 */
public record BrokerConfig(
        int nodeId,
        Path dataDir,
        String listenHost,
        int clientPort,
        ClientTls clientTls,
        int raftPort,
        RaftTls raftTls,
        Access access,
        int httpPort,
        String advertisedHost,
        String rack,
        List<NodeEndpoint> initialNodes,
        Set<String> joinFrom,
        Storage storage,
        TopicDefaults topicDefaults,
        Net net,
        Limits limits,
        int loops,
        int featureLevel,
        Duration shutdownTransfer,
        Optional<Path> logFile,
        RocketMq rocketMq,
        Http http,
        Addresses addresses,
        StartupValues startupValues) {

    public BrokerConfig {
        initialNodes = List.copyOf(initialNodes);
        joinFrom = Set.copyOf(joinFrom);
    }

    /** Without the RocketMQ gateway. */
    public BrokerConfig(
            int nodeId,
            Path dataDir,
            String listenHost,
            int clientPort,
            ClientTls clientTls,
            int raftPort,
            RaftTls raftTls,
            Access access,
            int httpPort,
            String advertisedHost,
            String rack,
            List<NodeEndpoint> initialNodes,
            Set<String> joinFrom,
            Storage storage,
            TopicDefaults topicDefaults,
            Net net,
            Limits limits,
            int loops,
            int featureLevel,
            Duration shutdownTransfer,
            Optional<Path> logFile) {
        this(
                nodeId,
                dataDir,
                listenHost,
                clientPort,
                clientTls,
                raftPort,
                raftTls,
                access,
                httpPort,
                advertisedHost,
                rack,
                initialNodes,
                joinFrom,
                storage,
                topicDefaults,
                net,
                limits,
                loops,
                featureLevel,
                shutdownTransfer,
                logFile,
                RocketMqSettings.read(new SettingValues(Map.of(), Map.of())),
                HttpSettings.read(new SettingValues(Map.of(), Map.of())),
                Addresses.NONE,
                new StartupValues(null));
    }

    /**
     * The HTTP port.
     *
     * @param tls {@code off}, {@code accept}, {@code require} or {@code auto}
     * @param admin {@code true}, {@code false} or {@code auto}
     */
    public record Http(
            String tls,
            String admin,
            Set<String> hosts,
            boolean monitoringNeedsLogin,
            int maxConnections,
            int maxRequestBytes) {
        public Http {
            hosts = Set.copyOf(hosts);
        }
    }

    /** Returns the TLS mode in effect on the HTTP port: {@code off}, {@code accept} or {@code require}. */
    public String httpTls() {
        return http.tls().equals("auto") ? clientTls.mode().replace("prefer", "accept") : http.tls();
    }

    /**
     * The gateways for RocketMQ's classic and gRPC clients.
     *
     * @param nameServerPort -1 if the classic gateway is off
     * @param sharedAddress host:port, or empty
     * @param metrics whether metrics also appear under RocketMQ's names
     * @param grpcPort -1 if the gRPC gateway is off
     * @param grpcStartsAtLatest whether a new gRPC group skips earlier messages in young partitions too
     */
    public record RocketMq(
            int nameServerPort,
            int brokerPort,
            boolean portFallback,
            String clusterName,
            String sharedAddress,
            boolean secondBroker,
            int maxPullMessages,
            Duration transactionCheckInterval,
            Duration drainTime,
            boolean metrics,
            int grpcPort,
            boolean grpcStartsAtLatest) {
        /** The constructor of 0.2.0. */
        public RocketMq(
                int nameServerPort,
                int brokerPort,
                boolean portFallback,
                String clusterName,
                String sharedAddress,
                boolean secondBroker,
                int maxPullMessages,
                Duration transactionCheckInterval,
                Duration drainTime,
                boolean metrics,
                int grpcPort) {
            this(
                    nameServerPort,
                    brokerPort,
                    portFallback,
                    clusterName,
                    sharedAddress,
                    secondBroker,
                    maxPullMessages,
                    transactionCheckInterval,
                    drainTime,
                    metrics,
                    grpcPort,
                    false);
        }

        public boolean isOn() {
            return nameServerPort >= 0;
        }
    }

    /**
     * TLS on the client port: {@code off}, {@code accept}, {@code prefer} or {@code require}, and the files it needs.
     *
     * @param authority the CA certificates; empty for Java's default trust store
     * @param clientCertificates whether clients must present a certificate signed by that CA
     */
    public record ClientTls(String mode, Path certificate, Path key, Path authority, boolean clientCertificates) {
        private static final List<String> CERTIFICATES = List.of("none", "require");

        static ClientTls read(SettingValues values) {
            return new ClientTls(
                    values.oneOf(Setting.CLIENT_TLS, RaftTls.MODES),
                    values.path(Setting.CLIENT_TLS_CERTIFICATE),
                    values.path(Setting.CLIENT_TLS_KEY),
                    values.path(Setting.CLIENT_TLS_AUTHORITY),
                    values.oneOf(Setting.CLIENT_TLS_CLIENT_CERTIFICATES, CERTIFICATES)
                            .equals("require"));
        }

        /** Returns the CA file, or null for Java's default trust store. */
        public @Nullable Path trusted() {
            return authority.toString().isEmpty() ? null : authority;
        }
    }

    /** TLS between nodes: {@code off}, {@code accept}, {@code prefer} or {@code require}, and the files it needs. */
    public record RaftTls(String mode, Path certificate, Path key, Path authority) {
        private static final List<String> MODES = List.of("off", "accept", "prefer", "require");
    }

    /** Authentication: {@code off}, {@code accept} or {@code require}, and the file with the nodes' shared key. */
    public record Access(String mode, Path keyFile) {
        static final List<String> MODES = List.of("off", "accept", "require");
    }

    /** The CommitLog and its disk. Sizes are in bytes, -1 for unlimited; percentages are file system usage. */
    public record Storage(
            long segmentBytes,
            long maxBytes,
            long spareBytes,
            boolean direct,
            int trimPercent,
            int refusePercent,
            Duration scrubInterval,
            long scrubRate) {
        /** The minimum scrub rate, in bytes per second. */
        public static final long LEAST_SCRUB_RATE = 64 << 10;
        /** Segments that sends may not use, because reclaiming space needs free space. */
        public static final int RESERVED_SEGMENTS = 2;
        /** The smallest usable log: the reserved segments, one being written and one being prepared. */
        static final int LEAST_SEGMENTS = RESERVED_SEGMENTS + 2;

        /** Uses the default scrub settings. */
        public Storage(
                long segmentBytes, long maxBytes, long spareBytes, boolean direct, int trimPercent, int refusePercent) {
            this(segmentBytes, maxBytes, spareBytes, direct, trimPercent, refusePercent, Duration.ofDays(1), 8 << 20);
        }
    }

    /** Defaults for new topics; -1 for unlimited. */
    public record TopicDefaults(long retentionMs, long retentionBytes, boolean autoCreate, int partitions) {}

    /** Limits of the client port. A request memory of 0 means a share of the heap. */
    public record Net(
            int maxFrameBytes,
            int maxConnections,
            int maxConnectionsPerAddress,
            Duration idleClose,
            int maxInFlight,
            long maxInFlightBytes,
            long maxRequestMemory) {}

    /** Per-partition queue limits, timeouts and intervals. */
    public record Limits(
            Duration requestTimeout,
            long backlogBytes,
            int backlogRequests,
            int parkedPolls,
            int catchUpCpuPercent,
            Duration retentionCheck,
            long carryFromBytes,
            Duration keepDeparted,
            Duration rebuildAfter,
            Duration stateCheckInterval,
            long copyBytesPerSecond,
            int maxReplicas) {
        /** Uses the defaults for the remaining settings. */
        public Limits(
                Duration requestTimeout,
                long backlogBytes,
                int backlogRequests,
                int parkedPolls,
                int catchUpCpuPercent,
                Duration retentionCheck,
                long carryFromBytes,
                Duration keepDeparted,
                Duration rebuildAfter) {
            this(
                    requestTimeout,
                    backlogBytes,
                    backlogRequests,
                    parkedPolls,
                    catchUpCpuPercent,
                    retentionCheck,
                    carryFromBytes,
                    keepDeparted,
                    rebuildAfter,
                    Duration.ofMillis(new SettingValues(Map.of(), Map.of()).number(Setting.STATE_CHECK_INTERVAL)),
                    new SettingValues(Map.of(), Map.of()).number(Setting.PARTITION_COPY_RATE),
                    0);
        }

        /** Returns {@code node.max-replicas} or, if that is 0, the limit derived from this JVM's heap size. */
        public int replicaLimit() {
            return maxReplicas > 0
                    ? maxReplicas
                    : HeapCapacity.replicas(Runtime.getRuntime().maxMemory());
        }
    }

    /**
     * Reads a properties file (UTF-8 or UTF-16), overridden by the environment.
     *
     * @throws ConfigException naming every problem found
     */
    public static BrokerConfig load(Path file, Map<String, String> environment) throws ConfigException {
        return LoadedConfig.load(file, environment).config();
    }

    /**
     * Reads settings given by key, overridden by the environment.
     *
     * @throws ConfigException naming every problem found
     */
    public static BrokerConfig of(Map<String, String> texts, Map<String, String> environment) throws ConfigException {
        return LoadedConfig.of(texts, environment).config();
    }

    /** Returns the nodes of {@code cluster.initial} other than this one. */
    public List<NodeEndpoint> otherInitialNodes() {
        return initialNodes.stream().filter(node -> node.id() != nodeId).toList();
    }

    /** Returns the listener of {@code client.port}, which other nodes use too. */
    public Listener defaultListener() {
        return new Listener(
                "",
                listenHost,
                advertisedHost,
                new Listener.Port(clientPort, addresses.clientPort()),
                new Listener.Port(rocketMq.nameServerPort(), addresses.nameServerPort()),
                new Listener.Port(rocketMq.brokerPort(), addresses.brokerPort()),
                clientTls,
                access.mode());
    }

    /** Returns the default listener, then the named ones. */
    public List<Listener> listeners() {
        return Stream.concat(Stream.of(defaultListener()), addresses.named().stream())
                .toList();
    }

    static BrokerConfig read(SettingValues values) {
        String listenHost = values.host(Setting.LISTEN_HOST);
        String advertised = values.host(Setting.ADVERTISED_HOST);
        Path logFile = values.path(Setting.LOG_FILE);
        return new BrokerConfig(
                values.integer(Setting.NODE_ID),
                values.path(Setting.DATA_DIR),
                listenHost,
                values.integer(Setting.CLIENT_PORT),
                ClientTls.read(values),
                values.integer(Setting.RAFT_PORT),
                new RaftTls(
                        values.oneOf(Setting.RAFT_TLS, RaftTls.MODES),
                        values.path(Setting.RAFT_TLS_CERTIFICATE),
                        values.path(Setting.RAFT_TLS_KEY),
                        values.path(Setting.RAFT_TLS_AUTHORITY)),
                new Access(values.oneOf(Setting.ACCESS, Access.MODES), values.path(Setting.ACCESS_KEY_FILE)),
                values.integer(Setting.HTTP_PORT),
                advertised.isEmpty() ? listenHost : advertised,
                values.text(Setting.RACK),
                values.nodes(Setting.CLUSTER_INITIAL),
                values.names(Setting.CLUSTER_JOIN_FROM),
                new Storage(
                        values.number(Setting.LOG_SEGMENT_BYTES),
                        values.number(Setting.LOG_MAX_BYTES),
                        values.number(Setting.LOG_SPARE_BYTES),
                        values.flag(Setting.LOG_DIRECT),
                        values.integer(Setting.DISK_TRIM_PERCENT),
                        values.integer(Setting.DISK_REFUSE_PERCENT),
                        Duration.ofMillis(values.number(Setting.SCRUB_INTERVAL)),
                        values.number(Setting.SCRUB_RATE)),
                new TopicDefaults(
                        values.number(Setting.TOPIC_RETENTION_TIME),
                        values.number(Setting.TOPIC_RETENTION_BYTES),
                        values.flag(Setting.TOPIC_AUTO_CREATE),
                        values.integer(Setting.TOPIC_PARTITIONS)),
                new Net(
                        values.integer(Setting.NET_MAX_FRAME),
                        values.integer(Setting.NET_MAX_CONNECTIONS),
                        values.integer(Setting.NET_MAX_CONNECTIONS_PER_ADDRESS),
                        Duration.ofMillis(values.number(Setting.NET_IDLE_CLOSE)),
                        values.integer(Setting.NET_MAX_IN_FLIGHT),
                        values.number(Setting.NET_MAX_IN_FLIGHT_BYTES),
                        values.number(Setting.NET_MAX_REQUEST_MEMORY)),
                new Limits(
                        Duration.ofMillis(values.number(Setting.REQUEST_TIMEOUT)),
                        values.number(Setting.PARTITION_BACKLOG_BYTES),
                        values.integer(Setting.PARTITION_BACKLOG_REQUESTS),
                        values.integer(Setting.PARTITION_PARKED_POLLS),
                        values.integer(Setting.CATCH_UP_CPU_PERCENT),
                        Duration.ofMillis(values.number(Setting.RETENTION_CHECK)),
                        values.number(Setting.RETENTION_CARRY_FROM),
                        Duration.ofMillis(values.number(Setting.PARTITION_KEEP_DEPARTED)),
                        Duration.ofMillis(values.number(Setting.PARTITION_REBUILD_AFTER)),
                        Duration.ofMillis(values.number(Setting.STATE_CHECK_INTERVAL)),
                        values.number(Setting.PARTITION_COPY_RATE),
                        values.integer(Setting.NODE_MAX_REPLICAS)),
                values.integer(Setting.NODE_LOOPS),
                values.integer(Setting.FEATURE_LEVEL),
                Duration.ofMillis(values.number(Setting.SHUTDOWN_TRANSFER)),
                logFile.toString().isEmpty() ? Optional.empty() : Optional.of(logFile),
                RocketMqSettings.read(values),
                HttpSettings.read(values),
                ListenerSettings.read(values, listenHost, advertised.isEmpty() ? listenHost : advertised),
                new StartupValues(values));
    }

    /** What one value alone cannot show. */
    void checkTogether(SettingValues values) {
        if (Hosts.isWildcard(advertisedHost)) {
            values.problem(
                    Setting.ADVERTISED_HOST,
                    "is required when listen.host is " + listenHost + ": clients cannot connect to a wildcard address");
        }
        ListenerSettings.check(this, values);
        NodeSizing.check(values);
        if (!Sites.isValidName(values.text(Setting.NODE_SITE))) {
            values.problem(Setting.NODE_SITE, Sites.NAME_RULE);
        }
        if (!access.mode.equals("off") && access.keyFile.toString().isEmpty()) {
            values.problem(Setting.ACCESS_KEY_FILE, "is required with access=" + access.mode);
        }
        if (clientPort == raftPort || (httpPort > 0 && (httpPort == clientPort || httpPort == raftPort))) {
            values.problem(Setting.CLIENT_PORT, "client.port, raft.port and http.port must differ");
        }
        needFiles(values, Setting.CLIENT_TLS, Setting.CLIENT_TLS_CERTIFICATE, Setting.CLIENT_TLS_KEY);
        needFiles(
                values,
                Setting.RAFT_TLS,
                Setting.RAFT_TLS_CERTIFICATE,
                Setting.RAFT_TLS_KEY,
                Setting.RAFT_TLS_AUTHORITY);
        if (clientTls.clientCertificates && clientTls.trusted() == null) {
            values.problem(
                    Setting.CLIENT_TLS_AUTHORITY,
                    "is required when client.tls.client-certificates is require: Java's default trust store"
                            + " would accept any publicly issued certificate");
        }
        if (storage.maxBytes >= 0 && storage.maxBytes / storage.segmentBytes < Storage.LEAST_SEGMENTS) {
            values.problem(
                    Setting.LOG_MAX_BYTES,
                    "is too small: it must hold " + Storage.LEAST_SEGMENTS + " segments of log.segment.bytes (at least "
                            + Storage.LEAST_SEGMENTS * storage.segmentBytes + " bytes), or be -1 for no limit");
        }
        if (storage.refusePercent < storage.trimPercent) {
            values.problem(Setting.DISK_REFUSE_PERCENT, "must not be below disk.trim.percent");
        }
        long ids = initialNodes.stream().mapToInt(NodeEndpoint::id).distinct().count();
        if (ids != initialNodes.size()) {
            values.problem(Setting.CLUSTER_INITIAL, "contains a duplicate node id");
        }
        int advertisedPort = defaultListener().client().advertisedOr(clientPort);
        for (NodeEndpoint node : initialNodes) {
            if (node.id() == nodeId
                    && (!node.host().equals(advertisedHost)
                            || node.raftPort() != raftPort
                            || (advertisedPort != 0 && node.clientPort() != advertisedPort))) {
                values.problem(
                        Setting.CLUSTER_INITIAL,
                        "lists " + node + ", but this node is " + nodeId + "@" + advertisedHost + ":" + raftPort + ":"
                                + advertisedPort);
            }
        }
    }

    private static void needFiles(SettingValues values, Setting tls, Setting... files) {
        for (Setting file : files) {
            if (!values.text(tls).equals("off") && values.text(file).isEmpty()) {
                values.problem(file, "is required when " + tls.key() + " is not off");
            }
        }
    }
}
