package io.raftmq.broker.monitor.stats;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** A result that all callers share while it is being computed, and for a while after. Thread-safe. */
final class Shared<T> {
    private final Supplier<CompletableFuture<T>> compute;
    private @Nullable CompletableFuture<Timed<T>> current;
    private @Nullable Timed<T> previous;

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
            previous = current == null || current.isCompletedExceptionally() ? null : current.join();
            current = compute.get().thenApply(value -> new Timed<>(value, System.nanoTime()));
        }
        return current.thenApply(Timed::value);
    }

    /** As {@link #get}, but while a new result is computed it returns the previous one, if that is younger than {@code usableMs}. */
    synchronized CompletableFuture<T> getWithoutWaiting(ToLongFunction<T> maxAgeMs, ToLongFunction<T> usableMs) {
        CompletableFuture<T> next = get(maxAgeMs);
        if (next.isDone()) {
            previous = null;
        }
        return previous == null || isOld(previous, usableMs)
                ? next
                : CompletableFuture.completedFuture(previous.value());
    }

    /** The next caller waits for a new result. */
    synchronized void invalidate() {
        current = null;
    }

    private boolean isOld(Timed<T> result, ToLongFunction<T> maxAgeMs) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - result.nanos())
                >= maxAgeMs.applyAsLong(result.value());
    }
}
