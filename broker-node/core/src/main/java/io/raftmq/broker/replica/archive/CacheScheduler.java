package io.raftmq.broker.replica.archive;

import io.raftmq.store.threads.IdlePools;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The cache's threads and clock. */
public interface CacheScheduler {
    int threads();

    /** Runs a load, which blocks. The cache starts at most {@link #threads} at a time. */
    void execute(Runnable load);

    /** Runs a short task later, even if all threads are blocked. */
    void schedule(long delayMs, Runnable task);

    long nanoTime();

    /** Does not wait for a store that hangs. */
    void close();

    /** Threads that exist only while there is work. Each holds one range on the heap, so a small heap gets fewer. */
    static CacheScheduler system() {
        int threads = (int) Math.max(4, Math.min(16, Runtime.getRuntime().maxMemory() >> 27));
        var pool = IdlePools.create("archive-reader", threads, 60);
        return new CacheScheduler() {
            @Override
            public int threads() {
                return threads;
            }

            @Override
            public void execute(Runnable load) {
                pool.execute(load);
            }

            @Override
            public void schedule(long delayMs, Runnable task) {
                CompletableFuture.delayedExecutor(delayMs, TimeUnit.MILLISECONDS, Runnable::run)
                        .execute(task);
            }

            @Override
            public long nanoTime() {
                return System.nanoTime();
            }

            @Override
            public void close() {
                pool.shutdownNow();
            }
        };
    }
}
