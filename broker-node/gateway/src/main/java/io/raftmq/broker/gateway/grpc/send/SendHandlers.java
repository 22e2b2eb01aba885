package io.raftmq.broker.gateway.grpc.send;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.config.SendSettings;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.common.Resolution;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.EndTransactionRequest;
import io.raftmq.broker.gateway.grpc.proto.RecallMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.RecallMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.SendMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.proto.TransactionSource;
import io.raftmq.broker.gateway.grpc.route.SendKinds;
import io.raftmq.broker.gateway.grpc.route.Topics;
import io.raftmq.broker.gateway.grpc.session.Client;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.broker.gateway.grpc.session.RefusalReports;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.client.wire.proto.TransactionDecision;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.meta.model.Topic;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** The producers' methods. RecallMessage and EndTransaction decide what becomes of a held message. */
public final class SendHandlers {
    private SendHandlers() {}

    public static void register(Methods methods, GatewayServices node, SendKinds kinds) {
        MessageSender sender = new MessageSender(node);
        SendSettings settings = SendSettings.of(node.config());
        SendHandler sends = new SendHandler(node, sender, settings, kinds);
        methods.unary("SendMessage", SendMessageRequest.parser(), sends::handle);
        methods.unary("RecallMessage", RecallMessageRequest.parser(), SendHandlers::recall);
        methods.unary(
                "EndTransaction",
                EndTransactionRequest.parser(),
                (rpc, request) -> endTransaction(sender, settings, rpc, request).whenComplete((done, thrown) -> {
                    // No application sees what becomes of its checker's answer.
                    if (thrown != null
                            && request.getSource() == TransactionSource.SOURCE_SERVER_CHECK
                            && !Futures.isUnavailable(thrown)) {
                        RefusalReports.report(
                                rpc.client(),
                                Refusal.Kind.TRANSACTION,
                                "",
                                rpc.client().names().unchecked(request.getTopic()),
                                String.valueOf(Futures.cause(thrown).getMessage()));
                    }
                }));
    }

    /** Success means that the message is never delivered. */
    private static CompletableFuture<RecallMessageResponse> recall(Rpc rpc, RecallMessageRequest request) {
        String name = rpc.client().names().topic(request.getTopic());
        return Topics.sentTo(rpc.client(), name)
                .thenCompose(topic -> {
                    Handle handle = issuedBy(topic, Handle.recall(request.getRecallHandle(), name), Code.BAD_REQUEST);
                    CancelTimerRequest cancel = CancelTimerRequest.newBuilder()
                            .setTopicUid(topic.uid())
                            .setPartition(handle.partition())
                            .setHeldId(handle.position())
                            .build();
                    return rpc.client().call(Request.of(ApiKey.CANCEL_TIMER, cancel));
                })
                .thenApply(response -> {
                    String id = Handle.messageId(request.getRecallHandle());
                    if (!response.header().getCancelled()) {
                        throw new StatusException(
                                Code.BAD_REQUEST,
                                "message " + StatusException.quote(id) + " of topic " + name
                                        + " cannot be recalled: it has been delivered");
                    }
                    return RecallMessageResponse.newBuilder()
                            .setStatus(Statuses.OK)
                            .setMessageId(id)
                            .build();
                });
    }

    private static CompletableFuture<StatusOnly> endTransaction(
            MessageSender sender, SendSettings settings, Rpc rpc, EndTransactionRequest request) {
        String name = rpc.client().names().topic(request.getTopic());
        return Topics.sentTo(rpc.client(), name).thenCompose(topic -> {
            Handle handle =
                    issuedBy(topic, Handle.transaction(request.getTransactionId(), name), Code.INVALID_TRANSACTION_ID);
            TransactionDecision decision = switch (request.getResolution()) {
                case COMMIT -> TransactionDecision.TRANSACTION_COMMIT;
                case ROLLBACK -> TransactionDecision.TRANSACTION_ROLLBACK;
                case TRANSACTION_RESOLUTION_UNSPECIFIED, UNRECOGNIZED -> TransactionDecision.TRANSACTION_UNKNOWN;
            };
            if (handle.position() == 0 || decision == TransactionDecision.TRANSACTION_UNKNOWN) {
                return CompletableFuture.completedFuture(Statuses.ONLY_OK);
            }
            TransactionEnd end = TransactionEnd.newBuilder()
                    .setId(handle.position())
                    .setDecision(decision)
                    .setCheck((int) handle.token())
                    .setDefaultFirstCheckMs(settings.defaultFirstCheckMs())
                    .build();
            Client client = rpc.client();
            return sender.resolve(
                            new Resolution(topic.group(handle.partition()), topic.name(), client.user(), end, true))
                    .handleAsync(
                            (result, thrown) -> {
                                if (thrown != null) {
                                    throw Futures.rethrow(thrown);
                                }
                                if (result.getError() != 0) {
                                    throw refusal(topic, result);
                                }
                                return Statuses.ONLY_OK;
                            },
                            client.loop());
        });
    }

    private static StatusException refusal(Topic topic, TransactionEnded result) {
        String where = "topic " + topic.name() + ": ";
        return switch (ErrorCode.of(result.getError())) {
            case TRANSACTION_DECIDED ->
                new StatusException(
                        Code.PRECONDITION_FAILED,
                        where + "the opposite decision is final (" + result.getDecided() + ", " + result.getBy()
                                + " at " + Instant.ofEpochMilli(result.getTimeMs())
                                + "); reconcile the local transaction with it");
            case STALE_CHECK ->
                new StatusException(
                        Code.PRECONDITION_FAILED, where + "a later check has been sent, and its answer counts");
            default -> new StatusException(Code.INVALID_TRANSACTION_ID, where + "there is no such transaction");
        };
    }

    private static Handle issuedBy(Topic topic, Handle handle, Code refusal) {
        if (handle.topicUid() != topic.uid() || handle.partition() >= topic.partitions()) {
            throw new StatusException(
                    refusal,
                    "the message was sent to an earlier topic named " + topic.name() + ", which has been deleted");
        }
        return handle;
    }
}
