package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.TopicNames;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.CommitOffsetResponse;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.meta.model.Topic;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** The offsets of queues and of consumer groups. */
final class OffsetHandlers {
    private static final int QUERY_CONSUMER_OFFSET = 14;
    private static final int UPDATE_CONSUMER_OFFSET = 15;
    private static final int SEARCH_OFFSET_BY_TIMESTAMP = 29;
    private static final int GET_MAX_OFFSET = 30;
    private static final int GET_MIN_OFFSET = 31;

    private final GatewayContext context;

    OffsetHandlers(GatewayContext context) {
        this.context = context;
    }

    void register(CommandTable table) {
        table.register(QUERY_CONSUMER_OFFSET, exchange -> ofQueue(exchange, topic -> committed(exchange, topic)));
        table.register(UPDATE_CONSUMER_OFFSET, exchange -> ofQueue(exchange, topic -> commit(exchange, topic)));
        table.register(
                GET_MIN_OFFSET,
                exchange -> list(exchange, ListOffsetsRequest.newBuilder().setEarliest(true)));
        table.register(
                GET_MAX_OFFSET,
                exchange -> list(exchange, ListOffsetsRequest.newBuilder().setLatest(true)));
        table.register(
                SEARCH_OFFSET_BY_TIMESTAMP,
                exchange -> list(
                        exchange,
                        ListOffsetsRequest.newBuilder()
                                .setTimeMs(exchange.request().number("timestamp"))));
    }

    /** Responds with an offset; with 0 for a retry topic that does not exist yet. */
    private CompletableFuture<Command> ofQueue(Exchange exchange, Function<Topic, CompletableFuture<Long>> offset) {
        String name = exchange.request().text("topic");
        exchange.requireReceive(TopicNames.toNative(name));
        return context.topics()
                .find(exchange, name)
                .thenCompose(topic -> {
                    if (topic.isEmpty() && !TopicNames.isImplicit(name)) {
                        throw Topics.missing(name);
                    }
                    return topic.map(offset).orElse(CompletableFuture.completedFuture(0L));
                })
                .thenApply(found -> exchange.request().success().withFields(Map.of("offset", found.toString())));
    }

    private CompletableFuture<Command> list(Exchange exchange, ListOffsetsRequest.Builder at) {
        at.setPartition(exchange.request().integer("queueId"));
        return ofQueue(
                exchange,
                topic -> exchange.call(Request.of(
                                        ApiKey.LIST_OFFSETS,
                                        at.setTopicUid(topic.uid()).build(),
                                        ListOffsetsResponse.parser())
                                .asRepeatable())
                        .thenApply(response -> response.header().getOffset()));
    }

    private static CompletableFuture<Long> committed(Exchange exchange, Topic topic) {
        Command request = exchange.request();
        FetchOffsetRequest header = FetchOffsetRequest.newBuilder()
                .setGroup(request.text("consumerGroup"))
                .setTopicUid(topic.uid())
                .setPartition(request.integer("queueId"))
                .build();
        return exchange.call(Request.of(ApiKey.FETCH_OFFSET, header, FetchOffsetResponse.parser())
                        .asRepeatable())
                .thenApply(response -> {
                    if (response.header().getOffset() < 0) {
                        throw new RefusedException(
                                ResponseCode.QUERY_NOT_FOUND, "the group has no offset in this queue");
                    }
                    return response.header().getOffset();
                });
    }

    private static CompletableFuture<Long> commit(Exchange exchange, Topic topic) {
        Command request = exchange.request();
        CommitOffsetRequest header = CommitOffsetRequest.newBuilder()
                .setGroup(request.text("consumerGroup"))
                .setTopicUid(topic.uid())
                .setPartition(request.integer("queueId"))
                .setOffset(request.number("commitOffset"))
                .build();
        return exchange.call(Request.of(ApiKey.COMMIT_OFFSET, header, CommitOffsetResponse.parser()))
                .thenApply(response -> header.getOffset());
    }
}
