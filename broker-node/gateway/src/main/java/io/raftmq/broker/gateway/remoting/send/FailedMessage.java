package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.lookup.FoundMessage;
import io.raftmq.broker.gateway.remoting.lookup.MessageLookup;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Finds the message that a send-back names. In doubt it refuses, and the client then retries its own copy. */
final class FailedMessage {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private FailedMessage() {}

    static CompletableFuture<FoundMessage> find(Exchange exchange, String group) {
        long number = exchange.request().number("offset");
        return lookUp(exchange, group, number)
                .thenApply(found -> found.filter(message -> !message.place().held())
                        .orElseThrow(() -> new RefusedException(
                                ResponseCode.SYSTEM_ERROR,
                                "the message that group " + RefusedException.quote(group)
                                        + " sent back is not stored at offset " + number
                                        + "; retention may have removed it")));
    }

    /** In a recovered cluster, an id that is made from a position may name another message than the client has. */
    static CompletableFuture<FoundMessage> requireSameHistory(Exchange exchange, String group, FoundMessage found) {
        if (exchange.request().text("originMsgId", "").equals(found.message().uniqueId())) {
            return CompletableFuture.completedFuture(found);
        }
        ClassicQueueRequest query = ClassicQueueRequest.newBuilder()
                .setAction(ClassicAction.CLASSIC_QUERY)
                .setGroup(group)
                .setTopicUid(found.topic().uid())
                .setPartition(found.place().partition())
                .setClientId(exchange.connection().clientId())
                .build();
        return exchange.call(Request.of(ApiKey.CLASSIC_QUEUE, query).withTimeout(TIMEOUT))
                .thenApply(queue -> {
                    if (queue.header().hasReusedFrom()
                            && found.place().position() >= queue.header().getReusedFrom()) {
                        throw new RefusedException(
                                ResponseCode.SYSTEM_ERROR,
                                "offset " + found.place().position()
                                        + " may hold another message since the cluster's recovery");
                    }
                    return found;
                });
    }

    private static CompletableFuture<Optional<FoundMessage>> lookUp(Exchange exchange, String group, long number) {
        Command request = exchange.request();
        boolean javaScript = ClientKind.of(request) == ClientKind.JAVASCRIPT;
        if (javaScript && OffsetId.exceedsDouble(number)) {
            throw new RefusedException(
                    ResponseCode.SYSTEM_ERROR,
                    "offset " + number + " came from a node of 0.2.0, and this client may have rounded it");
        }
        String topic = request.text("originTopic", "");
        String messageId = request.text("originMsgId", "");
        // A client sends the offset id if it does not use unique keys.
        OffsetId id = messageId.endsWith(HEX.toHexDigits(number)) ? OffsetId.parse(messageId) : null;
        MessageLookup lookup = MessageLookup.forSendBack(exchange, group);
        if (id == null) {
            return lookup.find(OffsetId.unpack(number), topic, messageId);
        }
        return javaScript
                ? lookup.findUnambiguous(id, List.of(topic, SystemTopic.RETRY.of(group)))
                : lookup.find(id, topic, "");
    }
}
