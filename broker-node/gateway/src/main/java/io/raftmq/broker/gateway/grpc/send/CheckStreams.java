package io.raftmq.broker.gateway.grpc.send;

import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.ServerContext;
import io.raftmq.client.wire.proto.GatewayProducer;
import io.raftmq.client.wire.proto.GatewayProducers;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import io.raftmq.meta.model.MetadataImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the one telemetry stream in the cluster on which a Java producer gets its transaction checks. That SDK may block a worker
 * for each stream while it answers, and deadlocks when none is left; it has one for each core. Thread-safe.
 */
final class CheckStreams {
    private static final Logger LOG = LoggerFactory.getLogger(CheckStreams.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(1);
    private static final GatewayRequest REQUEST =
            GatewayRequest.newBuilder().setProducers(true).build();

    /** A stream that is in use stays chosen when another opens. */
    private static final Comparator<GatewayProducer> PREFERENCE = Comparator.comparing(GatewayProducer::getStandby)
            .thenComparing(each -> !each.getAnswering())
            .thenComparingInt(GatewayProducer::getNodeId)
            .thenComparingLong(GatewayProducer::getConnection);

    /** A producer's connection to this node. */
    record Local(Client client, GatewayProducer producer) {}

    private record Identity(String user, String clientId) {
        static Identity of(GatewayProducer producer) {
            return new Identity(producer.getUser(), producer.getClientId());
        }
    }

    private record Answering(List<GatewayProducer> producers, long untilNanos) {}

    private final ServerContext server;
    private final GatewayPeers peers;

    /** By node. Answers to a failed node still block a worker until they time out. */
    private final Map<Integer, Answering> lastAnswering = new ConcurrentHashMap<>();

    CheckStreams(ServerContext server, GatewayPeers peers) {
        this.server = server;
        this.peers = peers;
        peers.register(
                REQUEST.getKindCase(),
                request -> local().thenApply(found -> GatewayResponse.newBuilder()
                        .setProducers(GatewayProducers.newBuilder().addAllProducers(ofJava(found)))
                        .build()));
    }

    CompletableFuture<List<Local>> local() {
        return Futures.all(server.clients().stream()
                        .map(client -> CompletableFuture.supplyAsync(
                                () -> Optional.ofNullable(client.roleIfAny(Publisher.class))
                                        .map(publisher -> new Local(client, publisher.describe())),
                                client.loop()))
                        .toList())
                .thenApply(found -> found.stream().flatMap(Optional::stream).toList());
    }

    /** Those that may get checks from this node, with the topics that their other connections know. */
    CompletableFuture<List<Local>> choose(List<Local> local) {
        List<GatewayProducer> all = new ArrayList<>(ofJava(local));
        if (all.isEmpty()) {
            return CompletableFuture.completedFuture(local);
        }
        MetadataImage image = server.node().api().image();
        boolean onStandby = all.get(0).getStandby(); // the active site never waits for the standby
        return Futures.all(image.nodes().values().stream()
                        .filter(node -> node.id() != server.node().config().nodeId())
                        .filter(node -> onStandby || image.sites().servesClients(node))
                        .map(node -> ask(node.id()))
                        .toList())
                .thenApply(reports -> {
                    reports.forEach(all::addAll);
                    var connections = all.stream().collect(Collectors.groupingBy(Identity::of));
                    return local.stream()
                            .map(each -> each.client.isJava()
                                    ? ifPreferred(each, connections.getOrDefault(Identity.of(each.producer), List.of()))
                                    : Optional.of(each))
                            .flatMap(Optional::stream)
                            .toList();
                });
    }

    private static Optional<Local> ifPreferred(Local local, List<GatewayProducer> connections) {
        return connections.stream()
                .filter(each -> each.getReady() || each.getAnswering())
                .min(PREFERENCE)
                .filter(local.producer::equals)
                .map(preferred -> {
                    GatewayProducer.Builder merged =
                            preferred.toBuilder().clearTopics().clearHalfTopics();
                    connections.forEach(each ->
                            merged.addAllTopics(each.getTopicsList()).addAllHalfTopics(each.getHalfTopicsList()));
                    return new Local(local.client, merged.build());
                });
    }

    private CompletableFuture<List<GatewayProducer>> ask(int nodeId) {
        return peers.call(nodeId, REQUEST, TIMEOUT).handle((response, thrown) -> {
            long now = System.nanoTime();
            if (thrown != null) {
                LOG.debug(
                        "node {} did not list its producers: {}",
                        nodeId,
                        Futures.cause(thrown).toString());
                Answering last = lastAnswering.get(nodeId);
                return last != null && now - last.untilNanos < 0 ? last.producers : List.of();
            }
            List<GatewayProducer> producers = response.getProducers().getProducersList();
            lastAnswering.put(
                    nodeId,
                    new Answering(
                            producers.stream()
                                    .filter(GatewayProducer::getAnswering)
                                    .toList(),
                            now + Publisher.ANSWER_TIME.toNanos()));
            return producers;
        });
    }

    private static List<GatewayProducer> ofJava(List<Local> local) {
        return local.stream()
                .filter(each -> each.client.isJava())
                .map(Local::producer)
                .toList();
    }
}
