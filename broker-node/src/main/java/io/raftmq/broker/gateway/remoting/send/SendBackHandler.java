package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.OffsetId;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.codec.TopicNames;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.lookup.FoundMessage;
import io.raftmq.broker.gateway.remoting.lookup.MessageLookup;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.RecordBatchBuilder;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * CONSUMER_SEND_MSG_BACK: copies a message to its group's retry topic, with a delay, or to the dead-letter topic. The consumer
 * moves its offset past the original after the response, which is sent once the copy is committed.
 */
final class SendBackHandler implements CommandHandler {
    static final int CODE = 36;

    private final GatewayContext context;

    SendBackHandler(GatewayContext context) {
        this.context = context;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("group");
        exchange.requireGroup(group);
        OffsetId id = OffsetId.unpack(request.number("offset"));
        return MessageLookup.of(exchange)
                .find(id, request.text("originTopic", ""), uniqueKey(request, id))
                .thenCompose(found -> copy(
                        exchange,
                        group,
                        found.filter(message -> !message.place().held()).orElseThrow(() -> notFound(group, id))))
                .thenApply(stored -> request.success());
    }

    /** A client sends the offset id instead if it does not use unique keys. */
    private static String uniqueKey(Command request, OffsetId id) {
        String messageId = request.text("originMsgId", "");
        return messageId.endsWith(HexFormat.of().withUpperCase().toHexDigits(id.pack())) ? "" : messageId;
    }

    private CompletableFuture<Send.Stored> copy(Exchange exchange, String group, FoundMessage failed) {
        Command request = exchange.request();
        exchange.reserve(RecordBatchBuilder.sizeOf(failed.message()));
        int level = GroupTopics.retryLevel(
                failed.message().reconsumeTimes(),
                request.integer("maxReconsumeTimes", SendHeader.DEFAULT_MAX_RECONSUME_TIMES),
                request.integer("delayLevel"));
        String name = (level > 0 ? TopicNames.RETRY_PREFIX : TopicNames.DLQ_PREFIX) + group;
        exchange.requireSend(TopicNames.toNative(name));
        String origin = failed.place().id().messageId(context.writer().broker());
        return context.topics()
                .findOrCreate(exchange, name, 1)
                .thenCompose(topic -> context.sender()
                        .send(new Send(
                                topic,
                                GroupTopics.partition(topic),
                                List.of(GroupTopics.copy(failed, origin, level, System.currentTimeMillis())),
                                null,
                                exchange.user(),
                                exchange.connection().clientId())));
    }

    /** The client then sends its own copy to the retry topic. */
    private static RefusedException notFound(String group, OffsetId id) {
        return new RefusedException(
                ResponseCode.SYSTEM_ERROR,
                "the message that group " + RefusedException.quote(group) + " sent back is not stored at offset "
                        + id.pack() + "; retention may have removed it");
    }
}
