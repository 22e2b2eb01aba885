package io.raftmq.broker.gateway.remoting.consume;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Limits the calls in flight. The others wait in order, and fail if too many wait or their turn comes too late. Thread-safe. */
final class CallWindow {
    static final int MAX_WAITING = 65_536;

    private final Executor loop;
    private final int size;
    private final Duration maxWait;
    private final LongSupplier nanos;

    // On the loop:
    private final Queue<CompletableFuture<Boolean>> waiting = new ArrayDeque<>();
    private int inFlight;

    CallWindow(Executor loop, int size, Duration maxWait, LongSupplier nanos) {
        this.loop = loop;
        this.size = size;
        this.maxWait = maxWait;
        this.nanos = nanos;
    }

    <T> CompletableFuture<T> submit(Supplier<CompletableFuture<T>> call) {
        long deadline = nanos.getAsLong() + maxWait.toNanos();
        CompletableFuture<Boolean> turn = new CompletableFuture<>();
        CompletableFuture<T> result = turn.thenCompose(started -> nanos.getAsLong() - deadline > 0
                        ? CompletableFuture.<T>failedFuture(new TimeoutException("too many calls were in flight"))
                        : call.get())
                .whenCompleteAsync(
                        (response, thrown) -> {
                            inFlight--;
                            startNext();
                        },
                        loop);
        loop.execute(() -> {
            if (waiting.size() >= MAX_WAITING) {
                result.completeExceptionally(new RejectedExecutionException("too many calls are waiting"));
                return;
            }
            waiting.add(turn);
            startNext();
        });
        return result;
    }

    private void startNext() {
        if (inFlight < size && !waiting.isEmpty()) {
            inFlight++;
            waiting.remove().complete(true);
        }
    }
}
