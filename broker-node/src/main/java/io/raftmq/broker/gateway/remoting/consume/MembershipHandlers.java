package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Heartbeats, and the member lists from which consumers divide a topic's queues among themselves. */
final class MembershipHandlers {
    private static final int HEART_BEAT = 34;
    private static final int UNREGISTER_CLIENT = 35;
    private static final int GET_CONSUMER_LIST_BY_GROUP = 38;

    /** Below the 3 s that a client waits for the response. */
    private static final int AWAIT_COMMITS_MS = 2_500;

    private final GatewayContext context;
    private final ClientDirectory clients;
    private final QueueCalls queues;

    MembershipHandlers(GatewayContext context, QueueCalls queues) {
        this.queues = queues;
        this.context = context;
        this.clients = context.clients();
    }

    void register(CommandTable table) {
        table.register(HEART_BEAT, this::heartbeat);
        table.register(UNREGISTER_CLIENT, this::unregister);
        table.register(GET_CONSUMER_LIST_BY_GROUP, this::members);
    }

    private CompletableFuture<Command> heartbeat(Exchange exchange) {
        ClientConnection connection = exchange.connection();
        GatewayClient client = Heartbeats.read(exchange.request(), connection.address(), System.currentTimeMillis());
        client.getConsumersList().forEach(consumer -> requireGrants(exchange, consumer));
        clients.heartbeat(
                client.toBuilder()
                        .setUser(exchange.userName())
                        .setListener(connection.listener().name())
                        .build(),
                connection);
        connection.nameClient(client.getId());
        return CompletableFuture.completedFuture(exchange.request().success());
    }

    /** The subscriptions are registered with the node's permissions, so they are checked here. */
    private static void requireGrants(Exchange exchange, GatewayConsumer consumer) {
        exchange.requireGroup(consumer.getGroup());
        consumer.getSubscriptionsList().stream()
                .map(GatewaySubscription::getTopic)
                .filter(topic -> !GroupAccess.isPopRetryTopic(consumer.getGroup(), topic))
                .forEach(topic -> exchange.requireReceive(TopicNames.toNative(topic)));
    }

    private CompletableFuture<Command> unregister(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("consumerGroup", "");
        if (!group.isEmpty()) {
            exchange.requireGroup(group);
        }
        clients.requireOwner(request.text("clientID"), exchange.userName());
        // The members that take its queues over must find its last commits.
        return queues.awaitEarlier(exchange, AWAIT_COMMITS_MS).thenApply(done -> {
            clients.unregister(request.text("clientID"), request.text("producerGroup", ""), group);
            return request.success();
        });
    }

    private CompletableFuture<Command> members(Exchange exchange) {
        ObjectNode body = JsonBody.object();
        memberIds(context, exchange, exchange.request().text("consumerGroup"))
                .forEach(body.putArray("consumerIdList")::add);
        return CompletableFuture.completedFuture(exchange.request().success().withBody(JsonBody.write(body)));
    }

    /** Sorted. After an error a client keeps its queues, whereas a short list would give a queue two owners. */
    static List<String> memberIds(GatewayContext context, Exchange exchange, String group) {
        GroupAccess.require(exchange, group);
        if (!context.nodes().hasHeardFromAll()) {
            throw new RefusedException(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "this node has just started and does not know all members yet");
        }
        List<String> ids = context.clients().members(group).stream()
                .map(ClientDirectory.Member::id)
                .toList();
        if (ids.isEmpty()) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_ERROR, "no consumer for this group, " + RefusedException.quote(group));
        }
        return ids;
    }
}
