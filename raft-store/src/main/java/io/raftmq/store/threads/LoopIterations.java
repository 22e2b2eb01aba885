package io.raftmq.store.threads;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.util.concurrent.EventExecutor;

/** Lets the tasks of one event loop iteration share a system call, without a timer. */
public final class LoopIterations {
    private LoopIterations() {}

    /**
     * Runs {@code task} when the loop has run out of tasks or of time for them, before it polls its sockets again. From another
     * thread, or on another kind of executor, it is queued as any task.
     */
    public static void atEnd(EventExecutor loop, Runnable task) {
        if (loop instanceof SingleThreadEventLoop own && own.inEventLoop()) {
            own.executeAfterEventLoopIteration(task);
        } else {
            loop.execute(task);
        }
    }
}
