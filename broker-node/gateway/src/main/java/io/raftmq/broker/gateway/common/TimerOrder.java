package io.raftmq.broker.gateway.common;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Starts the sends and cancellations of one timer key in the order in which they reached this node. A cancellation whose client does
 * not wait for it could otherwise find the timer that follows it. Thread-safe.
 */
final class TimerOrder {
    private record Key(long topicUid, String text) {}

    private final Map<Key, CompletableFuture<?>> last = new ConcurrentHashMap<>();

    /** Runs the step once the key's earlier steps have completed or failed: at once if there are none, and otherwise on {@code loop}. */
    <T> CompletableFuture<T> inTurn(
            long topicUid, String timerKey, Executor loop, Supplier<CompletableFuture<T>> step) {
        Key key = new Key(topicUid, timerKey);
        CompletableFuture<Boolean> ended = new CompletableFuture<>();
        CompletableFuture<?> earlier = last.put(key, ended);
        CompletableFuture<T> result = earlier == null
                ? CompletableFuture.completedFuture(step).thenCompose(Supplier::get)
                : earlier.thenComposeAsync(done -> step.get(), loop);
        return result.whenComplete((value, thrown) -> {
            last.remove(key, ended);
            ended.complete(true);
        });
    }
}
