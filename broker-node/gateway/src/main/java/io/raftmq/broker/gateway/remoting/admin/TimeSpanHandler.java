package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import java.util.concurrent.CompletableFuture;

/** QUERY_CONSUME_TIME_SPAN: when each queue's first, last and last consumed messages were stored, and how long the next has waited. */
final class TimeSpanHandler implements CommandHandler {
    static final int CODE = 303;
    private static final long NO_TIME = -1;

    private final GatewayContext context;

    TimeSpanHandler(GatewayContext context) {
        this.context = context;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        String name = exchange.request().text("topic");
        String group = exchange.request().text("group");
        exchange.requireReceive(TopicNames.toNative(name));
        exchange.requireGroup(group);
        ObjectNode body = JsonBody.object();
        ArrayNode spans = body.putArray("consumeTimeSpanSet");
        if (exchange.connection().isNameServerPort()
                || (TopicNames.isImplicit(name) && exchange.image().topic(name).isEmpty())) {
            return Bodies.completed(exchange, body);
        }
        return context.topics()
                .require(exchange, name)
                .thenCompose(topic -> FanOut.partitions(
                        topic.partitions(),
                        exchange.connection().loop(),
                        partition -> QueueProgress.bounds(exchange, topic, partition)
                                .thenCombine(
                                        QueueProgress.read(exchange, topic, group, partition),
                                        (bounds, progress) -> span(name, bounds, progress))))
                .thenApply(queues -> {
                    spans.addAll(queues);
                    return Bodies.response(exchange, body);
                });
    }

    private static ObjectNode span(String topic, ListOffsetsResponse bounds, QueueProgress progress) {
        long first = bounds.getFirstStoreTimeMs() > 0 ? bounds.getFirstStoreTimeMs() : NO_TIME;
        return JsonBody.object()
                .put("minTimeStamp", first)
                .put("maxTimeStamp", bounds.getLastStoreTimeMs() > 0 ? bounds.getLastStoreTimeMs() : NO_TIME)
                .put("consumeTimeStamp", progress.consumedMs() > 0 ? progress.consumedMs() : first)
                .put(
                        "delayTime",
                        progress.nextMs() > 0 ? Math.max(0, System.currentTimeMillis() - progress.nextMs()) : 0)
                .set("messageQueue", QueueTables.queue(topic, progress.partition()));
    }
}
