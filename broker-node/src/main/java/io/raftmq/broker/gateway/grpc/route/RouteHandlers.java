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
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * QueryRoute and QueryAssignment. Any node serves any partition, so a queue names the addresses that the client itself was given.
 * Each queue lists them in another rotation, which spreads the load and lets a client fail over without a new route.
 */
public final class RouteHandlers {
    private static final int MAX_HOST_CHARS = 255;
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
        String topic = Names.topic(request.getTopic());
        Rotations rotations = rotations(request.getEndpoints());
        return Topics.requireVisible(rpc.client(), topic)
                .thenCompose(visible -> RoutedTopics.of(rpc.client()).add(topic))
                .thenApply(added -> {
                    QueryRouteResponse.Builder route =
                            QueryRouteResponse.newBuilder().setStatus(Statuses.OK);
                    List<Integer> queues = rotations.forSends();
                    for (int id = 0; id < queues.size(); id++) {
                        route.addMessageQueues(
                                queue(request.getTopic(), id, request.getEndpoints(), rotations.order(queues.get(id))));
                    }
                    if (!queues.contains(0)) {
                        // Clients send their settings only to the endpoints of routes, and RoutedTopics needs them on
                        // this one.
                        route.addMessageQueues(
                                queue(request.getTopic(), queues.size(), request.getEndpoints(), rotations.order(0))
                                        .setPermission(Permission.READ));
                    }
                    route.addAllMessageQueues(
                            SpareEndpoints.queues(rpc.client(), request.getTopic(), request.getEndpoints()));
                    return route.build();
                });
    }

    /**
     * Every queue covers all partitions, and leases share the messages out. Python's client blocks a thread of a small pool for
     * each queue, so it gets only one.
     */
    private CompletableFuture<QueryAssignmentResponse> assignment(Rpc rpc, QueryAssignmentRequest request) {
        Client client = rpc.client();
        String topic = Names.topic(request.getTopic());
        String group = Names.group(request.getGroup());
        Rotations rotations = rotations(request.getEndpoints());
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
                    List<Integer> queues = client.isPython()
                                    && client.image().featureLevel() >= FeatureLevel.GRPC_FAILOVER
                            ? rotations.forOneReceive(client.id().hashCode())
                            : rotations.forReceives(partitions, client.id().hashCode());
                    for (int id = 0; id < queues.size(); id++) {
                        response.addAssignments(Assignment.newBuilder()
                                .setMessageQueue(queue(
                                        request.getTopic(),
                                        id,
                                        request.getEndpoints(),
                                        rotations.order(queues.get(id)))));
                    }
                    return response.build();
                });
    }

    private Rotations rotations(Endpoints endpoints) {
        int count = endpoints.getAddressesCount();
        if (count == 0
                || count > Rotations.MAX_ADDRESSES
                || endpoints.getAddressesList().stream()
                        .anyMatch(address -> address.getSerializedSize() > 2 * MAX_HOST_CHARS)) {
            throw new StatusException(
                    Code.ILLEGAL_ACCESS_POINT,
                    "the request's endpoints must have 1 to " + Rotations.MAX_ADDRESSES
                            + " addresses, each a host and a port");
        }
        return new Rotations(
                count,
                index -> nodes.isDown(endpoints.getAddresses(index)),
                index -> nodes.isOnStandby(endpoints.getAddresses(index)));
    }

    private static MessageQueue.Builder queue(Resource topic, int id, Endpoints endpoints, List<Integer> order) {
        List<Address> addresses = order.stream().map(endpoints::getAddresses).toList();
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
