package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.meta.model.Topic;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** RECALL_MESSAGE: cancels a timer. Success means that the message is never delivered. */
final class RecallHandler implements CommandHandler {
    static final int CODE = 370;

    private final Topics topics;

    RecallHandler(Topics topics) {
        this.topics = topics;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        String name = exchange.request().text("topic");
        exchange.requireSend(TopicNames.toNative(name));
        RecallHandle handle = RecallHandle.decode(exchange.request().text("recallHandle"));
        return topics.require(exchange, name).thenCompose(topic -> cancel(exchange, topic, handle));
    }

    private static CompletableFuture<Command> cancel(Exchange exchange, Topic topic, RecallHandle handle) {
        if (handle.topicUid() != topic.uid()) {
            throw new RefusedException(
                    ResponseCode.ILLEGAL_OPERATION, "the recall handle does not belong to topic " + topic.name());
        }
        CancelTimerRequest request = CancelTimerRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(handle.partition())
                .setHeldId(handle.heldId())
                .build();
        return exchange.call(Request.of(ApiKey.CANCEL_TIMER, request)).thenApply(response -> {
            if (!response.header().getCancelled()) {
                throw new RefusedException(
                        ResponseCode.ILLEGAL_OPERATION,
                        "message " + RefusedException.quote(handle.messageId()) + " of topic " + topic.name()
                                + " cannot be recalled: it has been delivered");
            }
            return exchange.request()
                    .success()
                    .withFields(Map.of("msgId", handle.messageId(), "MSG_REGION", "DefaultRegion"));
        });
    }
}
