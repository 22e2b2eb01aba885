package io.raftmq.client.net;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.Timeout;
import io.netty.util.TimerTask;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The threads of one client, all daemons: one event loop for all sockets, one timer for all timeouts and pauses,
 * one that decodes what consumers receive, one that looks host names up while there is need, and the callback threads, the
 * only ones that run an application's code for futures.
 */
public final class ClientThreads implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClientThreads.class);
    /** Linux's own way to wait for sockets, where there is one: fewer calls a frame, and none of a selector's locks. */
    private static final boolean EPOLL = Epoll.isAvailable();

    private static final int CLOSE_WAIT_SECONDS = 5;

    private final String owner;
    private final EventLoopGroup loops;
    private final TickTimer timer;
    private final ExecutorService callbacks;
    private final ExecutorService decoding;
    private final HostNames names = new HostNames();
    /** True on the threads that run this client's listeners. */
    private final ThreadLocal<Boolean> listening = ThreadLocal.withInitial(() -> false);
    /** True on the callback threads. */
    private final ThreadLocal<Boolean> calling = ThreadLocal.withInitial(() -> false);

    /** @param owner begins the log lines */
    public ClientThreads(String owner, int callbackThreads) {
        this.owner = owner;
        loops = new MultiThreadIoEventLoopGroup(
                1,
                new DefaultThreadFactory("raftmq-client-net", true),
                EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        timer = new TickTimer(daemons("raftmq-client-timer"));
        // Its queue holds at most a task for each batch on its way, and those are bounded by the producers' buffers.
        ThreadFactory callers = daemons("raftmq-client-callback");
        callbacks = pool(
                callbackThreads,
                work -> callers.newThread(() -> {
                    calling.set(true);
                    work.run();
                }));
        // One task for each answer to a consumer, and a partition asks again only once the last one is decoded.
        decoding = pool(1, daemons("raftmq-client-decode"));
    }

    private static ThreadFactory daemons(String name) {
        return new DefaultThreadFactory(name, true);
    }

    private static ExecutorService pool(int threads, ThreadFactory factory) {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(threads, threads, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), factory);
        pool.prestartAllCoreThreads(); // a task may come when there is no memory for a thread
        return pool;
    }

    public EventLoop eventLoop() {
        return loops.next();
    }

    /** To connect from {@code loop}; host names are looked up elsewhere, and each time anew. */
    Bootstrap dialling(EventLoop loop) {
        return new Bootstrap()
                .group(loop)
                .channel(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                .resolver(names);
    }

    /** Runs the task on the loop, unless the client is closed: then answers false. */
    boolean tryExecute(Executor loop, Runnable task) {
        try {
            loop.execute(task);
            return true;
        } catch (RejectedExecutionException e) {
            return false;
        }
    }

    /**
     * Runs a short task that does not block, once the delay is over; never, if the client closes before.
     *
     * @return by which to cancel it; null if the client is closed
     */
    public @Nullable Timeout after(Duration delay, Runnable task) {
        return begin(fired -> task.run(), delay);
    }

    /**
     * As {@link #after}, but if the client closes before, the task runs then: for the next step of what somebody waits for, who
     * would wait for ever.
     *
     * @return by which to cancel it; null if the client is closed, and the task never runs
     */
    public @Nullable Timeout afterOrAtClose(Duration delay, Runnable task) {
        return begin(new Step(task), delay);
    }

    private @Nullable Timeout begin(TimerTask task, Duration delay) {
        try {
            return timer.newTimeout(task, delay.toNanos(), TimeUnit.NANOSECONDS);
        } catch (IllegalStateException e) {
            return null; // the timer is stopped
        }
    }

    private record Step(Runnable work) implements TimerTask {
        @Override
        public void run(Timeout fired) {
            work.run();
        }
    }

    /** Runs what may run an application's code; on the calling thread, once the client is closed or out of memory. */
    public void callback(Runnable task) {
        try {
            callbacks.execute(guarded(task));
        } catch (RejectedExecutionException | OutOfMemoryError e) {
            guarded(task).run();
        }
    }

    /** Whether this is a callback thread: one that waits for other callbacks may wait for itself. */
    public boolean isCallback() {
        return calling.get();
    }

    /** The calling thread runs listeners from now on. */
    public void markListener() {
        listening.set(true);
    }

    /** Whether this thread runs listeners: one that waits for a consumer's end may wait for itself. */
    public boolean isListener() {
        return listening.get();
    }

    /** Runs what takes processor time and runs no application's code: decompressing and checking batches. */
    public void decode(Runnable task) {
        decoding.execute(task);
    }

    private Runnable guarded(Runnable task) {
        return () -> {
            try {
                task.run();
            } catch (RuntimeException e) {
                LOG.error("client {}: a callback threw an exception", owner, e);
            }
        };
    }

    /** Lets queued callbacks run, for a while. */
    @Override
    public void close() {
        for (Timeout left : timer.stop()) {
            if (left.task() instanceof Step step) {
                guarded(step.work).run();
            }
        }
        loops.shutdownGracefully(0, CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)
                .awaitUninterruptibly(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS);
        names.close();
        decoding.shutdown();
        callbacks.shutdown();
        try {
            if (!callbacks.awaitTermination(CLOSE_WAIT_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("client {}: callbacks are still running {} s after close", owner, CLOSE_WAIT_SECONDS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
