package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.ClassicQueueResponse;
import io.raftmq.meta.model.Topic;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Sends commits, offset queries, locks and unlocks to the partitions. Those of one connection for one queue take effect in the order
 * of arrival: clients send commits and unlocks one-way, and rely on that. Thread-safe.
 */
final class QueueCalls {
    private static final int BUSY_RETRY_MS = 50;

    /** A request that is still refused so near its deadline fails with the partition's reason, which a timeout would hide. */
    private static final Duration GIVE_UP_BEFORE = Duration.ofSeconds(1);

    /** The last request for each queue. The inner maps belong to their connections' event loops. */
    private final Map<ClientConnection, Map<Queue, CompletableFuture<?>>> pending = new ConcurrentHashMap<>();

    private record Queue(String group, long topicUid, int partition) {}

    static ClassicQueueRequest.Builder request(ClassicAction action, String group, Topic topic, int partition) {
        return ClassicQueueRequest.newBuilder()
                .setAction(action)
                .setGroup(group)
                .setTopicUid(topic.uid())
                .setPartition(partition);
    }

    /** @param timeout includes the wait for earlier requests, which bounds their number while a partition has no leader */
    CompletableFuture<ClassicQueueResponse> call(Exchange exchange, ClassicQueueRequest request, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        Queue queue = new Queue(request.getGroup(), request.getTopicUid(), request.getPartition());
        Map<Queue, CompletableFuture<?>> last = pending.computeIfAbsent(exchange.connection(), key -> new HashMap<>());
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        CompletableFuture<?> before = last.put(queue, done);
        return (before == null ? CompletableFuture.completedFuture(true) : before)
                .thenCompose(turn -> attempt(exchange, request, deadline))
                .whenComplete((response, thrown) -> {
                    if (last.remove(queue, done) && last.isEmpty()) {
                        pending.remove(exchange.connection());
                    }
                    if (done.getNumberOfDependents() > 0) {
                        // Not directly: a long line of expired requests would recurse.
                        exchange.connection().loop().execute(() -> done.complete(true));
                    }
                });
    }

    /** Completes once the connection's earlier requests have ended, or after the limit. */
    CompletableFuture<?> awaitEarlier(Exchange exchange, int limitMs) {
        Map<Queue, CompletableFuture<?>> last = pending.get(exchange.connection());
        return last == null
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.anyOf(
                        CompletableFuture.allOf(last.values().toArray(CompletableFuture<?>[]::new)),
                        exchange.after(limitMs));
    }

    private static CompletableFuture<ClassicQueueResponse> attempt(
            Exchange exchange, ClassicQueueRequest request, long deadline) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
            throw new CallFailedException(
                    ErrorCode.TIMED_OUT, "queue " + request.getPartition() + " is busy or has no leader");
        }
        return exchange.call(Request.of(ApiKey.CLASSIC_QUEUE, request).withTimeout(Duration.ofNanos(left)))
                .thenApply(response -> response.header())
                .exceptionallyCompose(thrown -> {
                    if (Futures.code(thrown) != ErrorCode.BUSY) {
                        throw Futures.rethrow(thrown);
                    }
                    if (deadline - System.nanoTime() < GIVE_UP_BEFORE.toNanos()) {
                        throw new RefusedException(
                                        ResponseCode.SYSTEM_BUSY,
                                        String.valueOf(Futures.cause(thrown).getMessage()))
                                .as(Refusal.Kind.LIMIT);
                    }
                    return exchange.after(BUSY_RETRY_MS).thenCompose(due -> attempt(exchange, request, deadline));
                });
    }
}
