package io.raftmq.broker.gateway.grpc.route;

import io.raftmq.broker.gateway.common.lease.Sources;
import io.raftmq.broker.gateway.grpc.codec.Names;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Address;
import io.raftmq.broker.gateway.grpc.proto.Assignment;
import io.raftmq.broker.gateway.grpc.proto.Broker;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Endpoints;
import io.raftmq.broker.gateway.grpc.proto.MessageQueue;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.Permission;
import io.raftmq.broker.gateway.grpc.proto.QueryAssignmentRequest;
import io.raftmq.broker.gateway.grpc.proto.QueryAssignmentResponse;
import io.raftmq.broker.gateway.grpc.proto.QueryRouteRequest;
import io.raftmq.broker.gateway.grpc.proto.QueryRouteResponse;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.broker.gateway.grpc.session.RefusalReports;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * QueryRoute and QueryAssignment. Any node serves any partition, so a queue names the addresses that the client itself was given.
 * Queues name different {@link AddressSets}, which spreads the load and lets a client fail over without a new route.
 */
public final class RouteHandlers {
    public static final int MAX_ADDRESSES = 64;

    private static final int MAX_HOST_CHARS = 255;
    /** Concurrent receives. A node of 0.2.0 also needs them all: there queue n has only the partitions n, n + 8 and so on. */
    private static final int MAX_RECEIVES = 8;
    /** Clients do not check these, and older ones fail on a type that they do not know. */
    private static final List<MessageType> TYPES =
            List.of(MessageType.NORMAL, MessageType.FIFO, MessageType.DELAY, MessageType.TRANSACTION);

    private final GrpcNodes nodes;

    private RouteHandlers(GrpcNodes nodes) {
        this.nodes = nodes;
    }

    public static void register(Methods methods, GrpcNodes nodes) {
        RouteHandlers handlers = new RouteHandlers(nodes);
        methods.unary("QueryRoute", QueryRouteRequest.parser(), handlers::route);
        methods.unary("QueryAssignment", QueryAssignmentRequest.parser(), handlers::assignment);
    }

    private CompletableFuture<QueryRouteResponse> route(Rpc rpc, QueryRouteRequest request) {
        String topic = rpc.client().names().topic(request.getTopic());
        AddressSets sets = addressSets(rpc.client(), request.getEndpoints());
        return Topics.requireVisible(rpc.client(), topic)
                .thenCompose(visible -> RoutedTopics.of(rpc.client()).add(topic))
                .thenApply(added -> QueryRouteResponse.newBuilder()
                        .setStatus(Statuses.OK)
                        .addAllMessageQueues(routeQueues(rpc.client(), request, sets))
                        .addAllMessageQueues(
                                SpareEndpoints.queues(rpc.client(), request.getTopic(), request.getEndpoints()))
                        .build());
    }

    /**
     * FIFO sends and simple consumers leave a frozen node only with the next route, so they must avoid the node that serves it.
     * Other sends retry on another queue, and need all sets to be sure of another node.
     */
    private List<MessageQueue> routeQueues(Client client, QueryRouteRequest request, AddressSets sets) {
        boolean unordered = client.image()
                .topic(client.names().topic(request.getTopic()))
                .filter(topic -> nodes.sends().isOnlyUnordered(topic.uid()))
                .isPresent();
        List<List<Integer>> readable = sets.elsewhere();
        List<List<Integer>> writable = unordered ? sets.live() : readable;
        List<List<Integer>> listed = new ArrayList<>();
        while (listed.size() < AddressSets.COUNT) {
            listed.addAll(writable);
        }
        // Clients send their settings only to the sets of routes. Assignments and RoutedTopics need them on these too.
        if (!client.sendsToEveryQueue() || !RoutedTopics.of(client).isProducer()) {
            Stream.concat(sets.live().stream(), Stream.of(sets.own()))
                    .distinct()
                    .filter(set -> !writable.contains(set))
                    .forEach(listed::add);
        }
        List<MessageQueue> queues = new ArrayList<>();
        for (List<Integer> set : listed) {
            Permission permission = readable.contains(set)
                    ? Permission.READ_WRITE
                    : writable.contains(set) ? Permission.WRITE : Permission.NONE;
            queues.add(queue(request.getTopic(), queues.size(), request.getEndpoints(), set)
                    .setPermission(permission)
                    .build());
        }
        return queues;
    }

    /**
     * Every queue covers all partitions, and leases share the messages out. Python's client blocks a thread of a small pool for
     * each queue, so it gets only one.
     */
    private CompletableFuture<QueryAssignmentResponse> assignment(Rpc rpc, QueryAssignmentRequest request) {
        Client client = rpc.client();
        String topic = rpc.client().names().topic(request.getTopic());
        String group = rpc.client().names().group(request.getGroup());
        AddressSets sets = addressSets(rpc.client(), request.getEndpoints());
        return client.requireGroup(group)
                .thenCompose(allowed -> Topics.requireReceive(client, topic))
                .whenComplete((allowed, thrown) -> {
                    if (thrown != null) {
                        RefusalReports.report(client, group, topic, thrown);
                    }
                })
                .thenApply(allowed -> {
                    int partitions = Sources.behind(client.image(), topic).stream()
                            .mapToInt(Topic::partitions)
                            .max()
                            .orElse(client.image().settings().defaultPartitions());
                    QueryAssignmentResponse.Builder response =
                            QueryAssignmentResponse.newBuilder().setStatus(Statuses.OK);
                    boolean oneQueue = client.isPython() && client.image().featureLevel() >= FeatureLevel.GRPC_FAILOVER;
                    List<List<Integer>> used = oneQueue ? sets.live() : sets.stable();
                    int queues = oneQueue ? 1 : Math.max(used.size(), Math.min(MAX_RECEIVES, partitions));
                    for (int id = 0; id < queues; id++) {
                        response.addAssignments(Assignment.newBuilder()
                                .setMessageQueue(queue(
                                        request.getTopic(), id, request.getEndpoints(), used.get(id % used.size()))));
                    }
                    return response.build();
                });
    }

    private AddressSets addressSets(Client client, Endpoints endpoints) {
        int count = endpoints.getAddressesCount();
        if (count == 0
                || count > MAX_ADDRESSES
                || endpoints.getAddressesList().stream()
                        .anyMatch(address -> address.getSerializedSize() > 2 * MAX_HOST_CHARS)) {
            throw new StatusException(
                    Code.ILLEGAL_ACCESS_POINT,
                    "the request's endpoints must have 1 to " + MAX_ADDRESSES + " addresses, each a host and a port");
        }
        return new AddressSets(
                endpoints.getAddressesList().stream().map(nodes::stateOf).toList(),
                client.id().hashCode());
    }

    private static MessageQueue.Builder queue(Resource topic, int id, Endpoints endpoints, List<Integer> set) {
        List<Address> addresses = set.stream().map(endpoints::getAddresses).toList();
        return MessageQueue.newBuilder()
                .setTopic(Names.echo(topic))
                .setId(id)
                .setPermission(Permission.READ_WRITE)
                .setBroker(Broker.newBuilder()
                        .setName("raftmq-" + id)
                        .setEndpoints(Endpoints.newBuilder()
                                .setSchemeValue(endpoints.getSchemeValue())
                                .addAllAddresses(addresses)))
                .addAllAcceptMessageTypes(TYPES);
    }
}
