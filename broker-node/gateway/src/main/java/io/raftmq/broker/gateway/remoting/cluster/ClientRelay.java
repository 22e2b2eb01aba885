package io.raftmq.broker.gateway.remoting.cluster;

import com.google.protobuf.UnsafeByteOperations;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Refusals;
import io.raftmq.client.wire.proto.GatewayRelayRequest;
import io.raftmq.client.wire.proto.GatewayRelayResponse;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sends a request to a connection of a client, through the node that has it. Thread-safe. */
public final class ClientRelay {
    private static final Duration HOP = Duration.ofSeconds(2);

    private final ClientDirectory clients;
    private final GatewayNodes nodes;
    private final GatewayPeers peers;
    private final Requesters requesters = new Requesters();

    public ClientRelay(ClientDirectory clients, GatewayNodes nodes, GatewayPeers peers) {
        this.clients = clients;
        this.nodes = nodes;
        this.peers = peers;
        peers.register(
                GatewayRequest.KindCase.RELAY,
                request -> deliver(request.getRelay())
                        .thenApply(response ->
                                GatewayResponse.newBuilder().setRelay(response).build()));
    }

    /**
     * Completed on any event loop; fails with {@link RefusedException} or {@link CallFailedException}.
     *
     * @param timeout zero for a one-way request, whose result is an empty success once it has been written
     */
    public CompletableFuture<Command> send(Registration to, Command request, Duration timeout) {
        return send(
                to.node(),
                GatewayRelayRequest.newBuilder()
                        .setClientId(to.client().getId())
                        .setConnection(to.client().getConnection()),
                request,
                timeout);
    }

    /** Sends to one connection of a group's member. */
    public CompletableFuture<Command> send(ClientDirectory.Member to, Command request, Duration timeout) {
        return processes(to.consumer().getGroup(), to.id()).stream()
                .filter(each -> each.client().getUser().equals(to.client().getUser()))
                .reduce((older, newer) -> newer)
                .map(each -> send(each, request, timeout))
                .orElseGet(() -> CompletableFuture.failedFuture(notConnected(to.id())));
    }

    /**
     * One connection of each process that consumes under this id in the group. A consumer connects to every node, so these are the
     * connections of one node. Behind a shared address it has only one connection.
     */
    public List<Registration> processes(String group, String clientId) {
        List<Registration> all = reachable(clients.consumers(group, clientId));
        if (nodes.isBehindSharedAddress()
                && all.stream().allMatch(each -> each.client().getListener().isEmpty())) {
            return all;
        }
        return all.stream().collect(Collectors.groupingBy(Registration::node)).values().stream()
                .max(Comparator.<List<Registration>>comparingInt(List::size)
                        .thenComparing(ofNode -> isHere(ofNode.get(0).node())))
                .orElse(List.of());
    }

    /** Leaves out those of nodes that do not respond, unless there are no others. */
    public List<Registration> reachable(List<Registration> all) {
        List<Registration> serving = all.stream()
                .filter(each -> isHere(each.node()) || nodes.isServing(each.node()))
                .toList();
        return serving.isEmpty() ? all : serving;
    }

    /** Notes that the connection has sent a request message. */
    public void expectReply(ClientConnection connection, String correlationId) {
        requesters.add(connection, correlationId);
    }

    /**
     * Sends a reply one-way to the connection that made the request. If that is unknown or closed, it goes to each application with
     * the id, provided that all have the same user. Returns whether it was written.
     */
    public CompletableFuture<Boolean> reply(String clientId, String correlationId, Command reply) {
        List<Registration> all = clients.connected(clientId);
        List<Integer> asked = correlationId.isEmpty()
                ? List.of()
                : all.stream()
                        .filter(each -> each.client().getConnection() != 0)
                        .map(Registration::node)
                        .distinct()
                        .sorted(Comparator.comparingInt(node -> isHere(node) ? 0 : nodes.isServing(node) ? 1 : 2))
                        .toList();
        if (!haveOneUser(all)) {
            return replyAmongUsers(all, asked, correlationId, reply);
        }
        CompletableFuture<Boolean> sent = CompletableFuture.completedFuture(false);
        for (int node : asked) {
            GatewayRelayRequest.Builder to =
                    GatewayRelayRequest.newBuilder().setClientId(clientId).setCorrelationId(correlationId);
            sent = sent.thenCompose(done ->
                    done ? CompletableFuture.completedFuture(true) : written(send(node, to, reply, Duration.ZERO)));
        }
        return sent.thenCompose(done -> done ? CompletableFuture.completedFuture(true) : sendToEach(all, reply));
    }

    /** A reader of the request can copy its ids into a request to another node. Nobody gets a reply that two users claim. */
    private CompletableFuture<Boolean> replyAmongUsers(
            List<Registration> all, List<Integer> asked, String correlationId, Command reply) {
        return Futures.all(asked.stream()
                        .filter(node -> isHere(node) || nodes.isServing(node))
                        .map(node -> requester(node, all.get(0).client().getId(), correlationId)
                                .thenApply(number -> all.stream()
                                        .filter(each -> each.node() == node
                                                && each.client().getConnection() == number)
                                        .toList()))
                        .toList())
                .thenApply(byNode -> byNode.stream().flatMap(List::stream).toList())
                .thenCompose(claims ->
                        haveOneUser(claims) ? sendToEach(claims, reply) : CompletableFuture.completedFuture(false));
    }

    private CompletableFuture<Long> requester(int node, String clientId, String correlationId) {
        if (isHere(node)) {
            return CompletableFuture.completedFuture(requesters.find(clientId, correlationId));
        }
        GatewayRelayRequest.Builder query =
                GatewayRelayRequest.newBuilder().setClientId(clientId).setCorrelationId(correlationId);
        return peers.call(node, GatewayRequest.newBuilder().setRelay(query).build(), HOP)
                .thenApply(response -> response.getRelay().getRequester());
    }

    private static boolean haveOneUser(List<Registration> all) {
        return all.stream().map(each -> each.client().getUser()).distinct().count() == 1;
    }

    /** Applications are told apart by their producer groups. */
    private CompletableFuture<Boolean> sendToEach(List<Registration> all, Command request) {
        Map<List<String>, Registration> applications = new HashMap<>();
        reachable(all)
                .forEach(each -> applications.put(List.copyOf(each.client().getProducerGroupsList()), each));
        return Futures.all(applications.values().stream()
                        .map(each -> written(send(each, request, Duration.ZERO)))
                        .toList())
                .thenApply(results -> results.contains(true));
    }

    private static CompletableFuture<Boolean> written(CompletableFuture<Command> oneWay) {
        return oneWay.handle((sent, thrown) -> thrown == null && sent.code() == ResponseCode.SUCCESS);
    }

    private boolean isHere(int node) {
        return node == nodes.self().nodeId();
    }

    private CompletableFuture<Command> send(
            int node, GatewayRelayRequest.Builder to, Command request, Duration timeout) {
        String clientId = to.getClientId();
        if (isHere(node)) {
            ClientConnection connection = find(to.build(), request);
            return connection == null
                    ? CompletableFuture.failedFuture(notConnected(clientId))
                    : send(connection, request, timeout);
        }
        to.setFrame(UnsafeByteOperations.unsafeWrap(CommandCodec.encode(request)))
                .setTimeoutMs((int) timeout.toMillis());
        return peers.call(node, GatewayRequest.newBuilder().setRelay(to).build(), timeout.plus(HOP))
                .thenApply(response -> {
                    if (response.getRelay().getNotConnected()) {
                        throw notConnected(clientId);
                    }
                    return CommandCodec.decode(response.getRelay().getFrame().toByteArray());
                });
    }

    private @Nullable ClientConnection find(GatewayRelayRequest to, Command request) {
        List<Registration> here = clients.connected(to.getClientId()).stream()
                .filter(each -> isHere(each.node()))
                .toList();
        Predicate<Registration> wanted;
        if (to.getConnection() != 0 || !to.getCorrelationId().isEmpty()) {
            long number = to.getConnection() != 0
                    ? to.getConnection()
                    : requesters.find(to.getClientId(), to.getCorrelationId());
            wanted = each -> each.client().getConnection() == number;
        } else {
            // From a node of 0.2.0, which knows only of the id's first user.
            String group = request.text("consumerGroup", request.text("group", ""));
            wanted = each -> each.client().getUser().equals(here.get(0).client().getUser())
                    && (group.isEmpty() || each.consumer(group) != null);
        }
        return here.stream()
                .filter(wanted)
                .flatMap(each -> Stream.ofNullable(clients.connection(each)))
                .reduce((older, newer) -> newer)
                .orElse(null);
    }

    private static CompletableFuture<Command> send(ClientConnection connection, Command request, Duration timeout) {
        if (!timeout.isZero()) {
            return connection.send(request, timeout);
        }
        return connection.sendOneWay(request)
                ? CompletableFuture.completedFuture(request.success())
                : CompletableFuture.failedFuture(notConnected(connection.clientId()));
    }

    private CompletableFuture<GatewayRelayResponse> deliver(GatewayRelayRequest relay) {
        if (relay.getFrame().isEmpty()) {
            return CompletableFuture.completedFuture(GatewayRelayResponse.newBuilder()
                    .setRequester(requesters.find(relay.getClientId(), relay.getCorrelationId()))
                    .build());
        }
        Command request = CommandCodec.decode(relay.getFrame().toByteArray());
        ClientConnection connection = find(relay, request);
        if (connection == null) {
            return CompletableFuture.completedFuture(
                    GatewayRelayResponse.newBuilder().setNotConnected(true).build());
        }
        return send(connection, request, Duration.ofMillis(relay.getTimeoutMs()))
                .exceptionally(thrown -> Refusals.response(request, thrown))
                .thenApply(response -> GatewayRelayResponse.newBuilder()
                        .setFrame(UnsafeByteOperations.unsafeWrap(CommandCodec.encode(response)))
                        .build());
    }

    private static RefusedException notConnected(String clientId) {
        return new RefusedException(
                ResponseCode.CONSUMER_NOT_ONLINE, "client " + RefusedException.quote(clientId) + " is not connected");
    }
}
