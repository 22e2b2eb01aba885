package io.raftmq.broker.stats;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A result that all callers share while it is being computed, and for a while after. Thread-safe. */
final class Shared<T> {
    private final Supplier<CompletableFuture<T>> compute;
    private @Nullable CompletableFuture<Timed<T>> current;

    private record Timed<T>(T value, long nanos) {}

    /** @param compute must not block */
    Shared(Supplier<CompletableFuture<T>> compute) {
        this.compute = compute;
    }

    /** @param maxAgeMs for how long a result is reused */
    synchronized CompletableFuture<T> get(ToLongFunction<T> maxAgeMs) {
        if (current == null
                || current.isCompletedExceptionally()
                || (current.isDone() && isOld(current.join(), maxAgeMs))) {
            current = compute.get().thenApply(value -> new Timed<>(value, System.nanoTime()));
        }
        return current.thenApply(Timed::value);
    }

    private boolean isOld(Timed<T> result, ToLongFunction<T> maxAgeMs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - result.nanos())
                >= maxAgeMs.applyAsLong(result.value());
    }
}
