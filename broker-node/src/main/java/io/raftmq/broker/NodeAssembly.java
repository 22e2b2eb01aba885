package io.raftmq.broker;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.SecretResealer;
import io.raftmq.broker.admin.ChangeLog;
import io.raftmq.broker.admin.DiagnosticsHandler;
import io.raftmq.broker.admin.NodeView;
import io.raftmq.broker.cluster.ImageWaits;
import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.cluster.MetadataFreshness;
import io.raftmq.broker.cluster.NodeAddresses;
import io.raftmq.broker.cluster.NodeAgent;
import io.raftmq.broker.cluster.PartitionReports;
import io.raftmq.broker.cluster.ReturnCheck;
import io.raftmq.broker.cluster.clock.ClusterClock;
import io.raftmq.broker.cluster.identity.DataDirectory;
import io.raftmq.broker.cluster.identity.IdentityException;
import io.raftmq.broker.cluster.identity.RaftNameFile;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.config.NodeSizing;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.gateway.FrontEnd;
import io.raftmq.broker.gateway.FrontEnds;
import io.raftmq.broker.gateway.common.DueChecks;
import io.raftmq.broker.gateway.common.Gateway;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.metrics.BrokerCounters;
import io.raftmq.broker.metrics.LimitSources;
import io.raftmq.broker.monitor.stats.Stats;
import io.raftmq.broker.monitor.stats.StatsSources;
import io.raftmq.broker.net.NodeLogin;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.net.PortTls;
import io.raftmq.broker.net.Serving;
import io.raftmq.broker.net.WireServer;
import io.raftmq.broker.partition.model.HeldLimits;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.broker.replica.archive.ArchiveRepair;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.backlog.BacklogWatch;
import io.raftmq.broker.replica.disk.ClusterDisks;
import io.raftmq.broker.replica.disk.DiskPressure;
import io.raftmq.broker.replica.disk.SendGate;
import io.raftmq.broker.replica.disk.StartReserve;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.host.FileSystemSpace;
import io.raftmq.broker.replica.host.PartitionHost;
import io.raftmq.broker.replica.host.Quarantine;
import io.raftmq.broker.replica.read.BatchReader;
import io.raftmq.broker.replica.runtime.PartitionLoops;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.broker.replica.runtime.RuntimeServices;
import io.raftmq.broker.replica.runtime.Witnesses;
import io.raftmq.broker.replica.tier.ArchiveScrub;
import io.raftmq.broker.replica.tier.TierCleanup;
import io.raftmq.broker.replica.tier.TierService;
import io.raftmq.broker.request.Dispatcher;
import io.raftmq.broker.request.Handlers;
import io.raftmq.broker.request.NamedListener;
import io.raftmq.broker.request.admin.ListAuditHandler;
import io.raftmq.broker.request.admin.ListClientsHandler;
import io.raftmq.broker.request.audit.AuditLog;
import io.raftmq.broker.request.backup.BackupHandlers;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.broker.request.quota.Quotas;
import io.raftmq.broker.request.routing.ForwardHandler;
import io.raftmq.broker.request.routing.RelayHandler;
import io.raftmq.broker.request.routing.RoutedApi;
import io.raftmq.broker.takeover.ClonedRetries;
import io.raftmq.broker.takeover.DrainedTopics;
import io.raftmq.broker.takeover.Resends;
import io.raftmq.broker.takeover.TakeoverService;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ClientInfo;
import io.raftmq.client.wire.proto.ListenerInfo;
import io.raftmq.client.wire.proto.RegisterNodeRequest;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.EventLoops;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.Membership;
import io.raftmq.store.NotLeaderException;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.threads.Periodic;
import io.raftmq.store.transport.net.PeerLocations;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Builds a node's parts in phases, and registers each with the closing order. */
final class NodeAssembly {
    private final BrokerConfig config;
    private final LiveSettings settings;
    private final DataDirectory directory;
    private final ClosingOrder closing;

    /** The client port and the links to other nodes. They exist before the node has joined a cluster. */
    record Network(
            NodeAddresses addresses,
            EventLoops loops,
            Access access,
            PortTls tls,
            PeerLinks links,
            ApiTable unready,
            Dispatcher dispatcher,
            WireServer server,
            List<ListenerInfo> listeners) {}

    /** The store and this node's replica of the metadata group. */
    record Storage(
            PeerAddress self,
            RaftStore store,
            ScheduledExecutorService timer,
            MetadataService meta,
            MetadataForwarder metaForwarder,
            ClusterClock clock) {}

    /** The hosted partitions, not started yet. */
    record Hosting(NodeAgent agent, NodeServices services, NodeView view) {}

    NodeAssembly(BrokerConfig config, LiveSettings settings, DataDirectory directory, ClosingOrder closing) {
        this.config = config;
        this.settings = settings;
        this.directory = directory;
        this.closing = closing;
    }

    /** @param always adds the APIs that are served even while the node is not ready */
    Network openNetwork(Access access, UnaryOperator<ApiTable> always) throws IOException {
        NodeAddresses addresses = closing.add(new NodeAddresses(config));
        EventLoops loops = closing.add(new EventLoops("loop", config.loops()));
        LoggerFactory.getLogger(NodeAssembly.class)
                .info(
                        "node {}: {}",
                        config.nodeId(),
                        NodeSizing.of(config).describe(loops.all().size()));
        NodeLogin login = new NodeLogin(access.key(), access.mode() == Access.Mode.REQUIRE);
        PortTls tls = closing.add(PortTls.of(config.clientTls()));
        ClosingOrder namedTls = closing.add(new ClosingOrder());
        PeerLinks links = closing.add(new PeerLinks(config.nodeId(), tls, loops, login));
        ApiTable unready = always.apply(Handlers.whileStarting(config, directory::identity, access));
        Dispatcher dispatcher = new Dispatcher(unready, addresses::contains, access);
        WireServer server = closing.add(new WireServer(
                config.listenHost(),
                config.clientPort(),
                config.net(),
                tls,
                config.startupValues().trustedProxies(),
                loops,
                dispatcher));
        server.responses().limitTo(config.startupValues().number(Setting.NET_MAX_RESPONSE_MEMORY));
        List<ListenerInfo> listeners = new ArrayList<>();
        for (Listener listener : config.addresses().named()) {
            NamedListener handler = new NamedListener(config.nodeId(), listener, dispatcher, access);
            Endpoint advertised = handler.boundTo(server.listen(listener, namedTls.add(PortTls.of(listener)), handler));
            listeners.add(ListenerInfo.newBuilder()
                    .setName(listener.name())
                    .setHost(advertised.host())
                    .setPort(advertised.port())
                    .build());
        }
        return new Network(addresses, loops, access, tls, links, unready, dispatcher, server, listeners);
    }

    Storage openStorage(Network network, FaultHandler faults) throws IdentityException, IOException {
        int incarnation = directory.identity().incarnation();
        PeerAddress assumed = RaftNameFile.read(config.dataDir())
                .filter(name -> name.incarnation() == incarnation)
                .orElse(new PeerAddress(config.advertisedHost(), config.raftPort(), incarnation));
        return openStorage(network, faults, assumed);
    }

    /** The store tells this node's name only once it is open. If that is not {@code self}, the store is opened again. */
    private Storage openStorage(Network network, FaultHandler faults, PeerAddress self)
            throws IdentityException, IOException {
        ClosingOrder opened = closing.add(new ClosingOrder());
        AtomicReference<MetadataImage> latest = new AtomicReference<>(MetadataImage.EMPTY);
        CompletableFuture<PeerAddress> nameConfirmed = new CompletableFuture<>();
        RaftStoreOptions options = Startup.storeOptions(
                config,
                directory.openStore(),
                directory.identity(),
                self,
                new PeerLocations(
                        peer -> NodeMove.locate(peer, config, self, Objects.requireNonNull(latest.get())),
                        nameConfirmed));
        RaftStore store = opened.add(RaftStore.open(options, network.loops(), faults));
        RaftTlsReload.start(config.raftTls(), options.transport().connections().tls(), opened);
        store.toleratePauses(config.startupValues().number(Setting.RAFT_PAUSE_TOLERANCE));
        // Closed after the metadata service, whose listeners use it.
        ScheduledExecutorService timer = opened.add(
                Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("node-timer", true)),
                ScheduledExecutorService::shutdownNow);
        MetadataService meta = opened.add(MetadataService.start(
                store::start,
                Startup.metadataOptions(config, directory.identity(), self),
                () -> System.nanoTime() / 1_000_000,
                faults));
        Membership logged = store.group(GroupId.METADATA)
                .map(RaftGroup::latestMembership)
                .orElse(new Membership(Set.of(), Set.of()));
        PeerAddress known = NodeMove.name(config, directory.identity(), self, meta.image(), logged);
        if (!Endpoint.of(known).equals(Endpoint.of(self))) {
            opened.close();
            LoggerFactory.getLogger(NodeAssembly.class)
                    .info(
                            "node {}: its Raft address is now {}:{}; its replicas keep the name {}",
                            config.nodeId(),
                            config.advertisedHost(),
                            config.raftPort(),
                            known);
            PeerAddress name = new PeerAddress(known.host(), known.port(), self.incarnation());
            RaftNameFile.write(config.dataDir(), name);
            return openStorage(network, faults, name);
        }
        meta.onChange(latest::set);
        nameConfirmed.complete(self);
        Logger changes = LoggerFactory.getLogger(ChangeLog.class);
        meta.onChange(new ChangeLog(meta.image(), change -> changes.info("node {}: {}", config.nodeId(), change)));
        MetadataForwarder metaForwarder = new MetadataForwarder(
                meta,
                network.links(),
                config.initialNodes(),
                config.limits().requestTimeout(),
                timer,
                network.server().serving()::isCutOff);
        ClusterClock clock = opened.add(new ClusterClock(
                config.dataDir(),
                nearMs -> store.medianClockMillis(
                        meta.image().nodes().values().stream().map(Node::peer).collect(Collectors.toSet()), nearMs)));
        clock.start(meta.image().featureLevel() >= FeatureLevel.TIMELINE);
        return new Storage(self, store, timer, meta, metaForwarder, clock);
    }

    Hosting hostPartitions(
            Network network, Storage storage, RegisterNodeRequest registration, Consumer<String> stopNode) {
        RaftStore store = storage.store();
        MetadataService meta = storage.meta();
        BrokerCounters counters = new BrokerCounters();
        counters.refusals().resolveByTopics(topic -> meta.image().topic(topic).isPresent());
        DiskWatch disk = new DiskWatch(
                new FileSystemSpace(config.dataDir()),
                config.storage(),
                store::stats,
                store.logSpace()::reclaimableBytes,
                network.server()::requestBytes);
        OverrideFeed.start(settings, meta, network.server(), store, disk);
        meta.onChange(new IgnoredSettingsLog(config.nodeId(), settings, meta));
        settings.onChange(now -> network.addresses().joinFrom(now.joinFrom()));
        settings.sized(
                NodeSizing.of(config),
                network.loops().all().size(),
                network.server().responses().limit());
        Partitions partitions = new Partitions();
        TierStore tier = TierService.store(config, counters.tier(), meta, storage.metaForwarder());
        if (tier.isConfigured()) {
            closing.add(tier.openCache(config, counters.tier()));
        }
        store.scrubber().repairFrom(new ArchiveRepair(tier, store));
        MetadataFreshness freshness = new MetadataFreshness(
                () -> store.group(GroupId.METADATA)
                        .map(RaftGroup::catchUp)
                        .orElseGet(() -> CompletableFuture.failedFuture(
                                new NotLeaderException("the metadata replica has stopped"))),
                System::nanoTime);
        Periodic.start(storage.timer(), freshness::tick, 0, MetadataFreshness.TICK_MS, TimeUnit.MILLISECONDS);
        ClusterDisks disks = new ClusterDisks(config.nodeId(), meta::image, System::nanoTime);
        DiskPressure pressure = closing.add(new DiskPressure(
                disk, disks, store, partitions, network.links(), settings, tier, meta::image, freshness::isFresh));
        pressure.start(new StartReserve(config.dataDir(), config.storage().segmentBytes()));
        Quarantine quarantine = new Quarantine(config.nodeId(), store::localGroups, meta::image);
        NodeAgent agent = closing.add(
                new NodeAgent(
                        registration,
                        storage.self().incarnation(),
                        storage.metaForwarder(),
                        storage.timer(),
                        disk::usedPercent,
                        pressure::usage,
                        pressure::tooLarge,
                        () -> meta.image().index(),
                        quarantine::damaged,
                        () -> network.links().matrix().unreached(),
                        stopNode),
                NodeAgent::close);
        new ReturnCheck(config, meta, network.links(), storage.metaForwarder(), agent).start(storage.timer());

        PartitionHost host = closing.add(new PartitionHost(
                store,
                storage.self(),
                config.nodeId(),
                runtimeServices(network, storage, counters, tier, freshness),
                partitions,
                new PartitionReports(config.nodeId(), agent::epoch, storage.metaForwarder(), storage.timer()),
                disk,
                disks.without(peer -> meta.image()
                        .nodeAt(peer)
                        .filter(node -> !network.server().serving().mayPeerLead(node.id())
                                || !network.links().matrix().mayLead(node.id()))
                        .isPresent()),
                node -> network.links().matrix().isBehindBrokenLink(node),
                quarantine,
                meta::image,
                freshness::isFresh,
                agent::epoch));
        if (tier.isConfigured()) {
            closing.add(new TierCleanup(config, tier, partitions, meta, counters.tier()))
                    .start();
            store.scrubber()
                    .endPassesWith(
                            closing.add(new ArchiveScrub(tier, store, partitions, meta::image, counters.tier())));
            closing.add(new TierService(config, tier, store, partitions, meta::image, counters.tier()))
                    .start();
        }
        BacklogWatch backlog =
                new BacklogWatch(config.nodeId(), meta::image, settings, partitions, network.links(), storage.timer());
        ImageWaits images = new ImageWaits(meta::image);
        meta.onChange(image -> {
            host.metadataChanged();
            backlog.metadataChanged(image);
            images.update(image);
            network.addresses().update(image);
        });
        Quotas quotas = new Quotas(() -> meta.image().quotas(), System::nanoTime);
        Stats stats = closing.add(new Stats(new StatsSources(
                config,
                settings,
                meta::image,
                store,
                partitions,
                quarantine,
                disk,
                pressure,
                backlog,
                counters,
                network.links(),
                network.server().serving(),
                tier)));
        stats.countConnections("native", () -> network.server().clients().size());
        return new Hosting(
                agent,
                new NodeServices(
                        config,
                        settings,
                        meta,
                        storage.metaForwarder(),
                        images,
                        network.links(),
                        partitions,
                        quarantine,
                        store.scrubber(),
                        counters,
                        tier,
                        quotas,
                        new SendGate(disk, disks, tier),
                        backlog,
                        disk::usedPercent,
                        network.server()::openConnections,
                        System::nanoTime),
                new NodeView(
                        config,
                        network.server(),
                        store,
                        meta,
                        partitions,
                        host,
                        counters,
                        tier,
                        quotas,
                        network.access(),
                        disk,
                        pressure,
                        stats,
                        agent::epoch,
                        new FrontEnds(config.rocketMq())));
    }

    private RuntimeServices runtimeServices(
            Network network, Storage storage, BrokerCounters counters, TierStore tier, MetadataFreshness freshness) {
        MetadataService meta = storage.meta();
        PartitionLoops partitionLoops = closing.add(new PartitionLoops(network.loops()));
        BatchReader reader = closing.add(new BatchReader(NodeSizing.of(config).readers(), counters, tier.cache()));
        return new RuntimeServices(
                config.limits(),
                PartitionLimits.DEFAULT.with(
                        HeldLimits.DEFAULT.carryingFrom(config.limits().carryFromBytes())),
                partitionLoops,
                reader,
                counters,
                Startup.endpoints(meta::image),
                storage.store()::medianClockMillis,
                System::nanoTime,
                storage.clock()::uptime,
                () -> settings.current().number(Setting.RETENTION_GRACE_PERIOD),
                new Witnesses(() -> settings.current().confirmedDateMs()),
                group -> freshness.isFresh()
                        ? meta.image().settingsOf(group)
                        : meta.image().settingsOf(group).keepingDeadLetters(),
                () -> meta.image().featureLevel(),
                () -> !meta.image().sites().active().isEmpty()
                        && !meta.image().cluster().formerIds().isEmpty(),
                tier);
    }

    /** Starts the replicas and the background checks, and serves requests from then on. */
    GatewayServices serve(
            Network network, Storage storage, Hosting hosting, AuditLog audit, UnaryOperator<ApiTable> always)
            throws IOException {
        RaftStore store = storage.store();
        Access access = network.access();
        Dispatcher dispatcher = network.dispatcher();
        Partitions partitions = hosting.services().partitions();
        hosting.view().host().start();
        if (config.limits().stateCheckInterval().toMillis() > 0) {
            store.stateChecks().start(config.limits().stateCheckInterval());
        }
        access.serve(storage.meta());
        SecretResealer.start(access, storage.meta(), storage.timer());
        if (config.storage().scrubInterval().toMillis() > 0) {
            settings.withCurrent(
                    now -> store.scrubber().schedule(config.storage().scrubInterval(), now.number(Setting.SCRUB_RATE)));
        }
        RoutedApi api = new RoutedApi(
                config.nodeId(),
                dispatcher,
                network.links(),
                access,
                network.server().memory(),
                network.server().pauses(),
                network.server().counters().apis(),
                storage.meta()::image,
                partitions::leaderHeard,
                partitions::appliedIndex,
                hosting.view().host().availability()::isUnavailable);
        LimitSources limits = hosting.services().counters().limits();
        limits.add(storage.meta()::measure);
        limits.add(api::measure);
        limits.add(network.server()::measure);
        GatewayPeers peers = new GatewayPeers(network.links(), api::image);
        GatewayServices services = new GatewayServices(
                config,
                settings,
                api,
                access,
                network.server(),
                network.links(),
                network.loops(),
                storage.clock()::nowMs,
                hosting.services().counters().refusals());
        DueChecks checks = new DueChecks(config.nodeId(), peers, api::image);
        checks.start(partitions::findDueChecks, storage.timer());
        List<FrontEnd<?>> frontEnds =
                hosting.view().frontEnds().all().stream().filter(FrontEnd::isOn).toList();
        List<Supplier<List<ClientInfo>>> clients = new ArrayList<>(List.of(network.server()::clients));
        for (FrontEnd<?> front : frontEnds) {
            front.create(services, peers, checks);
            clients.add(front::clients);
            limits.add(usage -> front.running().ifPresent(gateway -> gateway.measure(usage)));
        }
        dispatcher.audit(audit);
        ApiTable handlers = Handlers.serving(
                hosting.services(),
                directory::identity,
                access,
                closing.add(new BackupHandlers(
                        hosting.services(),
                        store,
                        storage.self(),
                        hosting.view().disk(),
                        hosting.view().host())),
                always.apply(new ApiTable())
                        .put(ApiKey.FORWARD, new ForwardHandler(dispatcher, access))
                        .put(ApiKey.RELAY, new RelayHandler(network.links()))
                        .put(ApiKey.LIST_AUDIT, new ListAuditHandler(hosting.services(), audit))
                        .put(ApiKey.GATEWAY, peers::handle)
                        .put(ApiKey.DISK_STATUS, hosting.view().pressure()::handle)
                        .put(ApiKey.REPORT_LAGS, hosting.services().backlog()::handle)
                        .put(ApiKey.NODE_STATS, hosting.view().stats()::handle)
                        .put(ApiKey.NODE_DIAGNOSTICS, new DiagnosticsHandler(hosting.view())::handle)
                        .put(ApiKey.LIST_CLIENTS, new ListClientsHandler(hosting.services(), clients)));
        TakeoverService takeover = new TakeoverService(
                services,
                partitions,
                storage.timer(),
                group -> frontEnds.stream()
                        .anyMatch(front -> front.running()
                                .filter(gateway -> gateway.leavesRetries(group))
                                .isPresent()));
        ClonedRetries clonedRetries = closing.add(new ClonedRetries(services));
        Resends resends = closing.add(new Resends(services, hosting.services(), takeover));
        dispatcher.serve(resends.wrap(clonedRetries.wrap(handlers))
                .wrapping(
                        ApiKey.REGISTER_NODE,
                        register -> NodeMove.guardJoins(register, config, storage.self(), storage.meta()::image)));
        closing.add(dispatcher, stopping -> stopping.serve(network.unready()));
        Handover handover = Handover.of(config, store, partitions);
        closing.addGraceful(handover, Handover::handOver);
        closing.addGraceful(partitions, Handover::storeOffsets);
        closing.add(takeover);
        closing.add(new DrainedTopics(services, partitions, storage.timer()));
        hosting.view().stats().start(peers);
        for (FrontEnd<?> front : frontEnds) {
            hosting.view().stats().countConnections(front.protocol(), front::connections);
            front.start(closing::add);
        }
        LinkWatch links = new LinkWatch(config.nodeId(), store, storage.meta(), network.links(), partitions);
        takeClients(services, store, links, handover, frontEnds);
        return services;
    }

    /** Follows whether clients should use this node, from now until they have left it. */
    private void takeClients(
            GatewayServices node, RaftStore store, LinkWatch links, Handover handover, List<FrontEnd<?>> frontEnds) {
        List<Gateway> gateways = frontEnds.stream()
                .<Gateway>map(front -> front.running().orElseThrow())
                .toList();
        closing.add(node.server().pauses()).start(store::timeoutSlackMillis);
        MajorityWatch majority = closing.add(new MajorityWatch(node, store, links, gateways));
        majority.start();
        closing.addGraceful(new GracefulStop(config, handover, majority, gateways), GracefulStop::drain);
        closing.add(node.server().serving(), Serving::leave).start();
    }
}
