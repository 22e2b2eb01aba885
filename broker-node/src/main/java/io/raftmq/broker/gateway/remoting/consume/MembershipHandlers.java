package io.raftmq.broker.gateway.remoting.consume;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.channel.EventLoop;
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
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** Heartbeats, and the member lists from which consumers divide a topic's queues among themselves. */
final class MembershipHandlers {
    private static final int HEART_BEAT = 34;
    private static final int UNREGISTER_CLIENT = 35;
    private static final int GET_CONSUMER_LIST_BY_GROUP = 38;
    private static final int NOTIFY_CONSUMER_IDS_CHANGED = 40;

    private final GatewayContext context;
    private final ClientDirectory clients;

    MembershipHandlers(GatewayContext context) {
        this.context = context;
        this.clients = context.clients();
    }

    void register(CommandTable table) {
        table.register(HEART_BEAT, this::heartbeat);
        table.register(UNREGISTER_CLIENT, this::unregister);
        table.register(GET_CONSUMER_LIST_BY_GROUP, this::members);
        EventLoop loop = context.node().loops().next();
        clients.onGroupChange(group -> loop.execute(() -> notifyMembers(group)));
    }

    private CompletableFuture<Command> heartbeat(Exchange exchange) {
        ClientConnection connection = exchange.connection();
        GatewayClient client = Heartbeats.read(exchange.request(), connection.address(), System.currentTimeMillis());
        client.getConsumersList().forEach(consumer -> exchange.requireGroup(consumer.getGroup()));
        clients.heartbeat(client.toBuilder().setUser(exchange.userName()).build(), connection);
        connection.nameClient(client.getId());
        return CompletableFuture.completedFuture(exchange.request().success());
    }

    private CompletableFuture<Command> unregister(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("consumerGroup", "");
        if (!group.isEmpty()) {
            exchange.requireGroup(group);
        }
        clients.requireOwner(request.text("clientID"), exchange.userName());
        clients.unregister(request.text("clientID"), request.text("producerGroup", ""), group);
        return CompletableFuture.completedFuture(request.success());
    }

    /** After an error a client keeps its queues, whereas a short list would give a queue two owners. */
    private CompletableFuture<Command> members(Exchange exchange) {
        String group = exchange.request().text("consumerGroup");
        exchange.requireGroup(group);
        if (!context.nodes().hasHeardFromAll()) {
            throw new RefusedException(
                    ResponseCode.SERVICE_NOT_AVAILABLE, "this node has just started and does not know all members yet");
        }
        ObjectNode body = JsonBody.object();
        ArrayNode ids = body.putArray("consumerIdList");
        clients.members(group).forEach(member -> ids.add(member.id()));
        if (ids.isEmpty()) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_ERROR, "no consumer for this group, " + RefusedException.quote(group));
        }
        return CompletableFuture.completedFuture(exchange.request().success().withBody(JsonBody.write(body)));
    }

    private void notifyMembers(String group) {
        Command changed = Command.request(NOTIFY_CONSUMER_IDS_CHANGED, Map.of("consumerGroup", group));
        for (ClientDirectory.Member member : clients.members(group)) {
            ClientConnection connection = clients.connection(member.id());
            if (connection != null) {
                connection.sendOneWay(changed);
            }
        }
    }
}
