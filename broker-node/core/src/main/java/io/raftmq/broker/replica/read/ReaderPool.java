package io.raftmq.broker.replica.read;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads that read the log. Backlog reads leave a quarter of them free and have their own queue, so that a consumer near the
 * tail does not wait behind them. Thread-safe.
 */
final class ReaderPool implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ReaderPool.class);

    /** Its queue is bounded by the lanes' limits. */
    private final ExecutorService threads;

    private final int maxWaiting;
    private final Lane tail;
    private final Lane backlog;

    /** @param maxWaiting reads of each kind */
    ReaderPool(int threadCount, int maxWaiting) {
        this.threads = Executors.newFixedThreadPool(threadCount, new DefaultThreadFactory("entry-reader", true));
        this.maxWaiting = maxWaiting;
        this.tail = new Lane(threadCount);
        this.backlog = new Lane(threadCount - threadCount / 4);
    }

    /** @throws RejectedExecutionException if too many reads of that kind are waiting, or the pool is closed */
    synchronized void execute(boolean nearTail, Runnable read) {
        (nearTail ? tail : backlog).add(read);
    }

    @Override
    public void close() {
        synchronized (this) {
            threads.shutdownNow();
        }
        try {
            if (!threads.awaitTermination(5, TimeUnit.SECONDS)) {
                LOG.warn("batch readers did not stop in time");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Guarded by the pool. */
    private final class Lane {
        private final Queue<Runnable> waiting = new ArrayDeque<>();
        private int free;

        Lane(int limit) {
            this.free = limit;
        }

        void add(Runnable read) {
            if (threads.isShutdown() || waiting.size() >= maxWaiting) {
                throw new RejectedExecutionException();
            }
            if (free == 0) {
                waiting.add(read);
            } else {
                start(read);
            }
        }

        private void start(Runnable read) {
            threads.execute(() -> {
                try {
                    read.run();
                } finally {
                    finished();
                }
            });
            free--;
        }

        private void finished() {
            synchronized (ReaderPool.this) {
                free++;
                if (!waiting.isEmpty() && !threads.isShutdown()) {
                    start(waiting.remove());
                }
            }
        }
    }
}
