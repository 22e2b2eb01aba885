package io.raftmq.store.check;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.store.state.StateHash;
import io.raftmq.store.state.StateHasher;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;

/** A node's one hashing thread. Its jobs take turns in small steps and share one rate limit. */
final class HashWorker implements AutoCloseable {
    private static final int STEP_BYTES = 128 << 10;

    private final ScheduledThreadPoolExecutor thread;
    private final long bytesPerSecond;
    private final CheckCounters counters;

    /** When the rate limit allows the next step. Written by the hashing thread only. */
    private volatile long nextStepNanos = System.nanoTime();

    HashWorker(String name, long bytesPerSecond, CheckCounters counters) {
        this.thread = new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory(name, true));
        this.bytesPerSecond = bytesPerSecond;
        this.counters = counters;
        thread.setRemoveOnCancelPolicy(true);
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Hashes in the background and reports the bytes hashed after each step. Closing the snapshot fails the job. */
    CompletableFuture<StateHash> hash(StateHasher hasher, LongConsumer progress) {
        CompletableFuture<StateHash> result = new CompletableFuture<>();
        schedule(hasher, progress, result);
        return result;
    }

    /** For short tasks that must run later. */
    ScheduledExecutorService timer() {
        return thread;
    }

    @Override
    public void close() {
        thread.shutdown();
    }

    private void schedule(StateHasher hasher, LongConsumer progress, CompletableFuture<StateHash> result) {
        var unused = thread.schedule(
                () -> step(hasher, progress, result), nextStepNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    }

    private void step(StateHasher hasher, LongConsumer progress, CompletableFuture<StateHash> result) {
        try {
            long before = hasher.bytes();
            StateHash hash = hasher.step(STEP_BYTES);
            long hashed = hasher.bytes() - before;
            counters.hashedBytes.add(hashed);
            long now = System.nanoTime();
            nextStepNanos = now + Math.max(0, nextStepNanos - now) + TimeUnit.SECONDS.toNanos(hashed) / bytesPerSecond;
            progress.accept(hasher.bytes());
            if (hash == null) {
                schedule(hasher, progress, result);
            } else {
                result.complete(hash);
            }
        } catch (RuntimeException e) {
            result.completeExceptionally(e);
        }
    }
}
