package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.common.LeaderWait;
import io.raftmq.broker.gateway.common.RetryConflictException;
import io.raftmq.broker.gateway.common.RetryKeys;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.context.GatewayContext;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryRequest.Action;
import io.raftmq.client.wire.proto.GatewayRetryResult;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/**
 * A send to a topic that stores retries once. It is never moved, since a selector may have chosen its queue. A retry can name another
 * queue, so a send that may be one first searches all partitions for its key. In doubt it is stored. Owned by the connection's loop.
 */
final class SendAttempt {
    /** Every time zone differs from UTC by a multiple of this. */
    private static final long QUARTER_HOUR_MS = 15 * 60_000;

    private static final Duration FAILURE_WAIT = Duration.ofSeconds(1);
    private static final int POLL_MS = 50;
    /** Clients add these to the messages that they receive. */
    private static final List<String> RECEIVED =
            List.of("MIN_OFFSET", "MAX_OFFSET", "CONSUME_START_TIME", "POP_CK", "1ST_POP_TIME");

    private final GatewayContext context;
    private final UnansweredSends unanswered;
    private final Exchange exchange;
    private final SendHeader header;
    private final Send send;
    private final GatewayRetryKey key;
    private final long startNanos = System.nanoTime();
    /** Whether another attempt with this key is known. */
    private boolean conflict;

    SendAttempt(GatewayContext context, UnansweredSends unanswered, Exchange exchange, SendHeader header, Send send) {
        this.context = context;
        this.unanswered = unanswered;
        this.exchange = exchange;
        this.header = header;
        this.send = send;
        this.key = RetryKeys.of(send, header.producerGroup() + "/" + id())
                .setAttempt(ThreadLocalRandom.current().nextLong() | 1)
                .build();
    }

    /** A one-way send is never retried. A forwarded message has the id of its original. */
    static boolean suits(Exchange exchange, SendHeader header, Send send) {
        return send.topic().config().attributes().dedupeRetries()
                && !exchange.request().isOneWay()
                && RetryKeys.suit(send, exchange.image())
                && !wasReceived(header.properties())
                && send.messages().stream()
                        .allMatch(message -> message.uniqueId() != null && !wasReceived(message.properties()));
    }

    private static boolean wasReceived(Map<String, String> properties) {
        return RECEIVED.stream().anyMatch(properties::containsKey);
    }

    /**
     * Whether the id was made for this very request. An id ends with the milliseconds since the start of the client's month and a
     * counter, and a synchronous retry has a new born time. An asynchronous retry keeps the born time, but also the queue.
     */
    static boolean isFresh(String id, long bornMs) {
        if (id.length() < 12 || !id.chars().allMatch(HexFormat::isHexDigit)) {
            return false;
        }
        long sinceMonthMs = HexFormat.fromHexDigitsToLong(id, id.length() - 12, id.length() - 4);
        return Math.floorMod(bornMs - sinceMonthMs, QUARTER_HOUR_MS) <= 1;
    }

    /** Some clients give a batch an id of its own. */
    private String id() {
        return header.properties()
                .getOrDefault(
                        MessageFields.UNIQ_KEY,
                        String.valueOf(send.messages().get(0).uniqueId()));
    }

    CompletableFuture<Send.Stored> store() {
        return isFresh(id(), header.bornMs())
                ? storeWithKey()
                : search(IntStream.range(0, send.topic().partitions()).boxed().toList());
    }

    private CompletableFuture<Send.Stored> search(List<Integer> partitions) {
        boolean mayWait = System.nanoTime() - startNanos < FAILURE_WAIT.toNanos()
                && !unanswered.wasJustAnswered(exchange.connection(), key);
        GatewayRetryRequest request = GatewayRetryRequest.newBuilder()
                .setAction(mayWait ? Action.FIND : Action.DECIDE)
                .addKeys(key)
                .setNode(context.node().config().nodeId())
                .addAllFailedNodes(context.nodes().failed())
                .build();
        return RetryKeys.search(context.node(), exchange.connection().loop(), send, partitions, request)
                .thenCompose(this::searched);
    }

    private CompletableFuture<Send.Stored> searched(Map<Integer, GatewayRetryResult> found) {
        conflict |= !found.isEmpty();
        if (found.size() != 1) {
            return conflict ? storeAgain() : storeWithKey();
        }
        Map.Entry<Integer, GatewayRetryResult> only =
                found.entrySet().iterator().next();
        return switch (only.getValue().getVerdict()) {
            case RETRY ->
                CompletableFuture.completedFuture(answering(send.storedBefore(only.getKey(), only.getValue())));
            // A client notices a failure sooner than the cluster does.
            case UNSURE -> exchange.after(POLL_MS).thenCompose(due -> search(List.of(only.getKey())));
            default -> storeAgain();
        };
    }

    private CompletableFuture<Send.Stored> storeWithKey() {
        LeaderWait wait = LeaderWait.unknownDeadline();
        BooleanSupplier timedOut = exchange.givenUp(header.bornMs());
        // Only the leader that a retry has searched refuses this attempt afterwards, so it must not reach the next one.
        BooleanSupplier givenUp = () -> timedOut.getAsBoolean() || (wait.hasLostLeader() && !isWanted());
        return exchange.onLoop(context.sender().send(send.with(send.partition(), key), givenUp, wait))
                .thenApply(this::answering)
                .exceptionallyCompose(thrown -> {
                    if (Futures.cause(thrown) instanceof RetryConflictException) {
                        conflict = true;
                        return isWanted() ? search(List.of(send.partition())) : abandoned();
                    }
                    if (Futures.cause(thrown) instanceof CallFailedException failed && failed.outcomeUnknown()) {
                        unanswered.mark(exchange.connection(), send.topic().group(send.partition()), List.of(key));
                    }
                    return CompletableFuture.failedFuture(thrown);
                });
    }

    private CompletableFuture<Send.Stored> storeAgain() {
        return isWanted() ? context.sender().send(send, exchange.givenUp(header.bornMs())) : abandoned();
    }

    private boolean isWanted() {
        return !exchange.connection().departure().hasMovedOn();
    }

    private static CompletableFuture<Send.Stored> abandoned() {
        return CompletableFuture.failedFuture(new RefusedException(
                ResponseCode.SERVICE_NOT_AVAILABLE,
                "the connection closed, and the client has sent the message on another"));
    }

    private Send.Stored answering(Send.Stored stored) {
        unanswered.answering(exchange, send.topic().group(stored.partition()), key);
        return stored;
    }
}
