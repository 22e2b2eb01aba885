package io.raftmq.broker.gateway.remoting.pop;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.consume.GroupAccess;
import io.raftmq.broker.gateway.remoting.consume.Heartbeats;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import java.util.concurrent.CompletableFuture;

/** Sets and lists the request modes, PULL or POP, which are part of a group's settings. */
final class RequestModeHandlers {
    private static final int SET_MESSAGE_REQUEST_MODE = 401;
    private static final int GET_ALL_MESSAGE_REQUEST_MODE = 402;

    private RequestModeHandlers() {}

    static void register(CommandTable table, GatewayContext context) {
        table.register(SET_MESSAGE_REQUEST_MODE, exchange -> set(context, exchange));
        table.register(GET_ALL_MESSAGE_REQUEST_MODE, RequestModeHandlers::list);
    }

    /** Each member pops all queues, which includes the share that any {@code popShareQueueNum} would give it. */
    private static CompletableFuture<Command> set(GatewayContext context, Exchange exchange) {
        exchange.requireAdministrator();
        PopMembers.requireLevel(exchange);
        JsonNode body = JsonBody.read(exchange.request());
        String topic = Heartbeats.name(body, "topic");
        AlterGroupRequest.Builder alter = AlterGroupRequest.newBuilder()
                .setGroup(GroupAccess.requireName(exchange, Heartbeats.name(body, "consumerGroup")));
        if (SystemTopic.RETRY.matches(topic)) {
            throw new RefusedException(ResponseCode.NO_PERMISSION, "a retry topic has no request mode of its own");
        }
        switch (body.path("mode").asText()) {
            case "POP" -> alter.getChangeBuilder().setPopTopic(TopicNames.toNative(topic));
            case "PULL" -> alter.getChangeBuilder().setPullTopic(TopicNames.toNative(topic));
            default -> throw new RefusedException(ResponseCode.INVALID_PARAMETER, "the mode must be PULL or POP");
        }
        return context.topics()
                .require(exchange, topic)
                .thenCompose(found -> exchange.call(Request.of(ApiKey.ALTER_GROUP, alter.build())))
                .thenApply(stored -> exchange.request().success());
    }

    private static CompletableFuture<Command> list(Exchange exchange) {
        exchange.requireAdministrator();
        ObjectNode body = JsonBody.object();
        ObjectNode topics = body.putObject("messageRequestModeMap");
        exchange.image()
                .groupSettings()
                .forEach((group, settings) -> settings.popByTopic()
                        .forEach((topic, pop) -> topics.withObjectProperty(TopicNames.toClient(topic))
                                .putObject(group)
                                .put("topic", TopicNames.toClient(topic))
                                .put("consumerGroup", group)
                                .put("mode", pop ? "POP" : "PULL")
                                .put("popShareQueueNum", 0)));
        return CompletableFuture.completedFuture(exchange.request().success().withBody(JsonBody.write(body)));
    }
}
