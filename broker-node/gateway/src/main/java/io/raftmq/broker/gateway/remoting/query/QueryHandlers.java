package io.raftmq.broker.gateway.remoting.query;

import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.lookup.MessageLookup;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.session.CommandTable;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.FindMessagesRequest;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Finds messages by key, unique key or offset id, and hands one to a consumer on request. */
public final class QueryHandlers {
    private static final int QUERY_MESSAGE = 12;
    private static final int VIEW_MESSAGE_BY_ID = 33;
    private static final int CONSUME_MESSAGE_DIRECTLY = 309;
    private static final int MAX_RESULTS = 1_000;
    private static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(10);

    // The Java client waits 18 s for a query, and 6 s for a message by its id.
    private static final Duration QUERY_WAIT = Duration.ofSeconds(15);
    private static final Duration VIEW_WAIT = Duration.ofSeconds(5);

    private final GatewayContext context;

    private QueryHandlers(GatewayContext context) {
        this.context = context;
    }

    public static void register(CommandTable table, GatewayContext context) {
        QueryHandlers handlers = new QueryHandlers(context);
        table.register(QUERY_MESSAGE, handlers::query);
        table.register(VIEW_MESSAGE_BY_ID, handlers::view);
        table.register(CONSUME_MESSAGE_DIRECTLY, handlers::consumeDirectly);
    }

    private CompletableFuture<Command> query(Exchange exchange) {
        Command request = exchange.request();
        String name = request.text("topic");
        exchange.requireReceive(TopicNames.toNative(name));
        if (request.text("indexType", "").equals("T")) {
            throw new RefusedException(
                    ResponseCode.NOT_SUPPORTED, "RaftMQ indexes keys and unique keys, not tags; use mqadmin printMsg");
        }
        // Clients ask both broker names and join the results.
        if (exchange.connection().isNameServerPort()) {
            throw notFound();
        }
        return context.topics()
                .require(exchange, name)
                .thenCompose(topic -> writer(exchange).thenCompose(writer -> search(exchange, topic, writer)))
                .thenApply(messages -> {
                    if (messages.isEmpty()) {
                        throw notFound();
                    }
                    // The index is updated with the messages, so it is never behind.
                    return request.success()
                            .withFields(Map.of(
                                    "indexLastUpdateTimestamp",
                                    Long.toString(System.currentTimeMillis()),
                                    "indexLastUpdatePhyoffset",
                                    "0"))
                            .withBody(StoredMessageWriter.concat(messages));
                });
    }

    private static CompletableFuture<List<byte[]>> search(Exchange exchange, Topic topic, StoredMessageWriter writer) {
        Command request = exchange.request();
        String key = request.text("key");
        boolean unique = request.isTrue("_UNIQUE_KEY_QUERY")
                || request.text("indexType", "").equals("U");
        ArchiveWait archive = new ArchiveWait(exchange, QUERY_WAIT);
        OffsetId place = unique ? MessageIds.place(key, topic.uid()) : null;
        if (place != null) {
            // Without the time range: clients derive it from the key, and this one contains no time.
            return archive.read(() -> MessageLookup.of(exchange).find(place, request.text("topic"), key))
                    .thenCompose(found -> exchange.offLoop(() -> found.stream()
                            .map(message -> message.encode(writer))
                            .toList()));
        }
        long lastMs = request.number("endTimestamp");
        FindMessagesRequest.Builder query = FindMessagesRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setNewestFirst(true)
                .setFromMs(request.number("beginTimestamp"))
                .setToMs(lastMs == Long.MAX_VALUE ? 0 : Math.max(1, lastMs + 1))
                .setMaxMessages(Math.max(1, Math.min(MAX_RESULTS, request.integer("maxNum"))));
        return new KeySearch(
                        exchange, topic, (unique ? query.setUniqueId(key) : query.setKey(key)).build(), writer, archive)
                .run();
    }

    private CompletableFuture<Command> view(Exchange exchange) {
        return encoded(exchange, OffsetId.unpack(exchange.request().number("offset")))
                .thenApply(exchange.request().success()::withBody);
    }

    private CompletableFuture<Command> consumeDirectly(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("consumerGroup");
        String clientId = request.text("clientId");
        String id = request.text("msgId");
        exchange.requireGroup(group);
        OffsetId place = OffsetId.parse(id);
        if (place == null) {
            throw new RefusedException(
                    ResponseCode.INVALID_PARAMETER, RefusedException.quote(id) + " is not an offset id");
        }
        ClientDirectory.Member member = context.clients().member(group, clientId);
        if (member == null) {
            throw new RefusedException(
                    ResponseCode.CONSUMER_NOT_ONLINE,
                    "group " + RefusedException.quote(group) + " has no RocketMQ client "
                            + RefusedException.quote(clientId));
        }
        if (!member.client().getUser().equals(exchange.userName())) {
            exchange.requireAdministrator(); // The other user may have no grant for the message's topic.
        }
        Command relayed = Command.request(
                CONSUME_MESSAGE_DIRECTLY,
                Map.of("consumerGroup", group, "clientId", clientId, "msgId", id, "brokerName", Routes.BROKER));
        return encoded(exchange, place)
                .thenCompose(message ->
                        exchange.onLoop(context.relay().send(member, relayed.withBody(message), CLIENT_TIMEOUT)))
                .thenApply(response -> request.response(response.code())
                        .withRemark(Objects.requireNonNullElse(response.remark(), ""))
                        .withBody(response.body()));
    }

    private CompletableFuture<byte[]> encoded(Exchange exchange, OffsetId id) {
        return new ArchiveWait(exchange, VIEW_WAIT)
                .read(() ->
                        MessageLookup.of(exchange).find(id, exchange.request().text("topic", ""), ""))
                .thenApply(found -> found.orElseThrow(() -> new RefusedException(
                        ResponseCode.SYSTEM_ERROR, "no retained message has the commit log offset " + id.pack())))
                .thenCompose(message ->
                        writer(exchange).thenCompose(writer -> exchange.offLoop(() -> message.encode(writer))));
    }

    private CompletableFuture<StoredMessageWriter> writer(Exchange exchange) {
        if (exchange.connection().isBehind()) {
            throw new RefusedException(ResponseCode.FLOW_CONTROL, "the client is not reading its responses");
        }
        return context.masterWriter(exchange);
    }

    private static RefusedException notFound() {
        return new RefusedException(ResponseCode.QUERY_NOT_FOUND, "no retained message in the time range has that key");
    }
}
