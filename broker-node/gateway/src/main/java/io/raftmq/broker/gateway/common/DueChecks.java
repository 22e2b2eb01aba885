package io.raftmq.broker.gateway.common;

import io.raftmq.client.wire.proto.GatewayDueChecks;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import io.raftmq.store.threads.Periodic;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Tells the gateways where transaction checks are due. Every node scans the partitions that it leads. Thread-safe. */
public final class DueChecks {
    private static final long PERIOD_MS = 250;
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final GatewayRequest REQUEST =
            GatewayRequest.newBuilder().setDueChecks(true).build();

    private final int nodeId;
    private final GatewayPeers peers;
    private final Supplier<MetadataImage> images;
    private final List<BiConsumer<GroupId, String>> listeners = new CopyOnWriteArrayList<>();
    private volatile Set<GroupId> found = ConcurrentHashMap.newKeySet();
    private volatile Set<GroupId> foundBefore = Set.of();

    public DueChecks(int nodeId, GatewayPeers peers, Supplier<MetadataImage> images) {
        this.nodeId = nodeId;
        this.peers = peers;
        this.images = images;
    }

    /** Scans periodically. A scan reports each partition and producer group with a due check, later and on any thread. */
    public void start(Consumer<BiConsumer<GroupId, String>> scan, ScheduledExecutorService timer) {
        peers.register(REQUEST.getKindCase(), request -> CompletableFuture.completedFuture(report()));
        Runnable round = () -> {
            foundBefore = found;
            found = ConcurrentHashMap.newKeySet();
            scan.accept((partition, group) -> {
                found.add(partition);
                listeners.forEach(listener -> listener.accept(partition, group));
            });
        };
        Periodic.start(timer, round, PERIOD_MS, PERIOD_MS, TimeUnit.MILLISECONDS);
    }

    /** The listener receives what each scan of this node finds, on the partition's loop, and must not block. */
    public void onDueHere(BiConsumer<GroupId, String> listener) {
        listeners.add(listener);
    }

    /** The cluster's partitions that may have a check due: all of them, unless every node that may lead responds. */
    public CompletableFuture<Predicate<GroupId>> inCluster() {
        MetadataImage image = images.get();
        Predicate<GroupId> all = partition -> true;
        List<Node> nodes = image.nodes().values().stream()
                .filter(image.sites()::servesClients)
                .toList();
        if (image.featureLevel() < FeatureLevel.DUE_CHECKS || !nodes.stream().allMatch(Node::alive)) {
            return CompletableFuture.completedFuture(all);
        }
        return Futures.all(nodes.stream()
                        .map(Node::id)
                        .map(id -> id == nodeId ? peers.callHere(REQUEST) : peers.call(id, REQUEST, TIMEOUT))
                        .toList())
                .handle((reports, thrown) -> thrown == null ? partitions(reports)::contains : all);
    }

    private GatewayResponse report() {
        GatewayDueChecks.Builder due = GatewayDueChecks.newBuilder();
        Stream.concat(found.stream(), foundBefore.stream())
                .distinct()
                .forEach(id ->
                        due.addPartitionsBuilder().setTopicUid(id.topicUid()).setPartition(id.partition()));
        return GatewayResponse.newBuilder().setDueChecks(due).build();
    }

    private static Set<GroupId> partitions(List<GatewayResponse> reports) {
        return reports.stream()
                .flatMap(report -> report.getDueChecks().getPartitionsList().stream())
                .map(each -> new GroupId(each.getTopicUid(), each.getPartition()))
                .collect(Collectors.toSet());
    }
}
