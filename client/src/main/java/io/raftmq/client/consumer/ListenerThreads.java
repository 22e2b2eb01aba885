package io.raftmq.client.consumer;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.net.ClientThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The threads that run a push consumer's listener, and how the consumer ends: also when it is a listener that closes it. */
final class ListenerThreads implements Executor {
    private static final int IDLE_SECONDS = 30;

    private final PushConsumerOptions options;
    private final ThreadPoolExecutor pool;
    private final ThreadFactory others;
    /** True on these threads. */
    private final ThreadLocal<Boolean> listening = ThreadLocal.withInitial(() -> false);

    private final AtomicBoolean ending = new AtomicBoolean();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    ListenerThreads(PushConsumerOptions options, ClientThreads client) {
        this.options = options;
        ThreadFactory threads = new DefaultThreadFactory("raftmq-listener-" + options.group(), true);
        others = new DefaultThreadFactory("raftmq-closing-" + options.group(), true);
        // Its queue holds what the consumer has taken in, and that is bounded for each partition.
        pool = new ThreadPoolExecutor(
                options.threads(),
                options.threads(),
                IDLE_SECONDS,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                work -> threads.newThread(() -> {
                    listening.set(true);
                    client.markListener();
                    work.run();
                }));
        pool.allowCoreThreadTimeOut(true);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    /** Until the consumer has ended, keeps the JVM alive, or else warns if the JVM ends by itself. */
    void started() {
        if (options.keepAlive()) {
            Thread keeper = new Thread(ended::join, "raftmq-keep-alive-" + options.group());
            keeper.setDaemon(false);
            keeper.start();
        } else {
            var unused = ended.thenRun(ExitWarning.register(options.group()));
        }
    }

    void awaitEnd() throws InterruptedException {
        if (listening.get()) {
            throw new IllegalStateException(
                    "a listener of group " + options.group() + " cannot wait for its own consumer to close");
        }
        try {
            ended.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e); // it only completes normally
        }
    }

    /** Takes no more tasks; those it has are run. */
    void shutdown() {
        pool.shutdown();
    }

    boolean isTerminated() {
        return pool.isTerminated();
    }

    boolean awaitTermination(Duration patience) throws InterruptedException {
        return pool.awaitTermination(patience.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Ends the consumer, once, and waits for that. A listener does not wait: what ends the consumer waits for listeners, and
     * so runs elsewhere.
     */
    void end(Runnable closing) {
        boolean first = ending.compareAndSet(false, true);
        if (first && listening.get()) {
            try {
                others.newThread(() -> run(closing)).start();
            } catch (OutOfMemoryError noThread) {
                ending.set(false);
                throw noThread;
            }
        } else if (first) {
            run(closing);
        } else if (!listening.get()) {
            ended.join();
        }
    }

    private void run(Runnable closing) {
        try {
            closing.run();
        } finally {
            ended.complete(null);
        }
    }
}
