package io.raftmq.store.threads;

import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Pools of daemon threads that start on demand and end when they are idle. */
public final class IdlePools {
    private IdlePools() {}

    /** The caller must limit the number of waiting tasks. */
    public static ThreadPoolExecutor create(String name, int threads, long idleSeconds) {
        return create(name, threads, idleSeconds, Integer.MAX_VALUE);
    }

    /** Rejects a task while {@code maxQueued} others wait. */
    public static ThreadPoolExecutor create(String name, int threads, long idleSeconds, int maxQueued) {
        ThreadPoolExecutor pool = new ThreadPoolExecutor(
                threads,
                threads,
                idleSeconds,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(maxQueued),
                new DefaultThreadFactory(name, true));
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
