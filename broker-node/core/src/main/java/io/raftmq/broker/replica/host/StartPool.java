package io.raftmq.broker.replica.host;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs many replica starts side by side: on the caller's thread, and on others that last as long as the call. */
final class StartPool {
    private static final Logger LOG = LoggerFactory.getLogger(StartPool.class);
    static final int STARTS_PER_THREAD = 16;

    private final ThreadFactory factory = new DefaultThreadFactory("partition-start", true);
    private final int threads;

    StartPool(int cores) {
        threads = Math.max(1, Math.min(8, cores / 2));
    }

    /** How many starts keep all threads busy. */
    int batchSize() {
        return threads * STARTS_PER_THREAD;
    }

    /** Begins them in order. None is running any more when this returns or throws. */
    void runAll(List<Runnable> starts) {
        Queue<Runnable> left = new ConcurrentLinkedQueue<>(starts);
        List<CompletableFuture<Void>> others = new ArrayList<>();
        try {
            while (others.size() + 1 < Math.min(threads, starts.size() / STARTS_PER_THREAD)) {
                others.add(CompletableFuture.runAsync(
                        () -> drain(left), task -> factory.newThread(task).start()));
            }
        } catch (OutOfMemoryError noThread) {
            LOG.debug("starting replicas on fewer threads", noThread);
        }
        try {
            drain(left);
        } finally {
            CompletableFuture.allOf(others.toArray(CompletableFuture<?>[]::new)).join();
        }
    }

    private static void drain(Queue<Runnable> left) {
        for (Runnable start = left.poll(); start != null; start = left.poll()) {
            start.run();
        }
    }
}
