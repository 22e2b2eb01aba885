package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.config.SendSettings;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.common.Resolution;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.lookup.MessageLookup;
import io.raftmq.broker.gateway.remoting.session.CommandHandler;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.client.wire.proto.TransactionDecision;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.meta.model.Topic;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * END_TRANSACTION. The request is one-way, so it is carried through an election and past the end of its connection, and a refusal
 * is logged. A decision that is lost all the same is recovered by a check.
 */
final class EndTransactionHandler implements CommandHandler {
    static final int CODE = 37;

    private static final Logger LOG = LoggerFactory.getLogger(EndTransactionHandler.class);
    private static final int COMMIT = 8;
    private static final int ROLLBACK = 12;
    private static final int MAX_WARNINGS_PER_SECOND = 20;

    private final MessageSender sender;
    private final SendSettings settings;
    private long secondStartNanos = System.nanoTime();
    private int warnings;

    EndTransactionHandler(MessageSender sender, SendSettings settings) {
        this.sender = sender;
        this.settings = settings;
    }

    @Override
    public CompletableFuture<Command> handle(Exchange exchange) {
        Command request = exchange.request();
        String group = request.text("producerGroup");
        OffsetId id = OffsetId.unpack(request.number("commitLogOffset"));
        long stateOffset = request.number("tranStateTableOffset");
        TransactionEnd end = TransactionEnd.newBuilder()
                .setId(HalfMessages.heldId(id, stateOffset))
                .setDecision(decision(request.integer("commitOrRollback")))
                .setCheck(request.isTrue("fromTransactionCheck") ? HalfMessages.check(id, stateOffset) : 0)
                .setDefaultFirstCheckMs(settings.defaultFirstCheckMs())
                .build();
        return topic(exchange, id)
                .thenCompose(topic -> {
                    if (!exchange.maySee(topic.name())) { // The request may not have named it.
                        throw new RefusedException(
                                ResponseCode.NO_PERMISSION,
                                "user " + exchange.userName() + " may not send to the topic of this half message");
                    }
                    exchange.requireSend(topic.name());
                    // A send that repeated a dedupe key was answered with the offset of the earlier message.
                    return id.held()
                            ? end(exchange, topic, id.partition(), end)
                            : CompletableFuture.completedFuture(request.success());
                })
                .whenComplete((response, thrown) -> {
                    if (thrown != null && mayWarn()) {
                        LOG.warn(
                                "{} of message {} by producer group {} at {} failed: {}",
                                end.getDecision(),
                                RefusedException.quote(request.text("msgId", "")),
                                RefusedException.quote(group),
                                exchange.connection(),
                                Futures.cause(thrown).getMessage());
                    }
                });
    }

    private static TransactionDecision decision(int commitOrRollback) {
        return switch (commitOrRollback) {
            case COMMIT -> TransactionDecision.TRANSACTION_COMMIT;
            case ROLLBACK -> TransactionDecision.TRANSACTION_ROLLBACK;
            default -> TransactionDecision.TRANSACTION_UNKNOWN;
        };
    }

    /** Clients before 5.3 name no topic. If the id fits several, the message's unique key decides. */
    private static CompletableFuture<Topic> topic(Exchange exchange, OffsetId id) {
        String hint = exchange.request().text("topic", "");
        List<Topic> topics = MessageLookup.topics(exchange.image(), id, hint);
        if (topics.size() == 1) {
            return CompletableFuture.completedFuture(topics.get(0));
        }
        return MessageLookup.asNode(exchange)
                .find(id, hint, exchange.request().text("msgId", ""))
                .thenApply(found -> found.orElseThrow(() -> refusal("no topic has this half message"))
                        .topic());
    }

    private CompletableFuture<Command> end(Exchange exchange, Topic topic, int partition, TransactionEnd end) {
        Command request = exchange.request();
        Resolution resolution = new Resolution(
                topic.group(partition), request.text("producerGroup"), exchange.user(), end, !request.isUnawaited());
        return exchange.onLoop(sender.resolve(resolution)).thenApply(result -> {
            boolean stale = result.getError() == ErrorCode.STALE_CHECK.id();
            if (result.getError() != 0 && !(stale && end.getDecision() == TransactionDecision.TRANSACTION_UNKNOWN)) {
                throw refusal("topic " + topic.name() + ": " + reason(result));
            }
            return request.success();
        });
    }

    private static String reason(TransactionEnded result) {
        return switch (ErrorCode.of(result.getError())) {
            case TRANSACTION_DECIDED ->
                "the opposite decision is final (" + result.getDecided() + ", " + result.getBy() + " at "
                        + Instant.ofEpochMilli(result.getTimeMs()) + "); reconcile the local transaction with it";
            case STALE_CHECK -> "a later check has been sent, and its answer counts";
            default -> "this producer group has no such transaction";
        };
    }

    private static RefusedException refusal(String remark) {
        return new RefusedException(ResponseCode.ILLEGAL_OPERATION, remark);
    }

    private synchronized boolean mayWarn() {
        long now = System.nanoTime();
        if (now - secondStartNanos >= TimeUnit.SECONDS.toNanos(1)) {
            secondStartNanos = now;
            warnings = 0;
        }
        return warnings++ < MAX_WARNINGS_PER_SECOND;
    }
}
