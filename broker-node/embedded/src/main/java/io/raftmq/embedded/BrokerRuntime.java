package io.raftmq.embedded;

import io.raftmq.embedded.internal.Broker;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The isolated broker and its threads. It is loaded once per JVM, so that only the first cluster pays for class
 * loading. The threads that nodes share end when the last cluster is closed. Thread-safe.
 */
final class BrokerRuntime {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRuntime.class);
    private static final long THREAD_EXIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static @Nullable BrokerRuntime instance;

    /** Threads inherit the group, so it holds every thread that the broker starts. */
    private final ThreadGroup threads = new ThreadGroup("raftmq-embedded");

    private final ClassLoader loader;
    private final Broker broker;
    private int clusters;

    /** Work on a thread of the broker. */
    record Task<T>(Thread thread, CompletableFuture<T> result) {}

    private BrokerRuntime() throws IOException, ReflectiveOperationException {
        loader = new BrokerClassLoader();
        broker = loader.loadClass("io.raftmq.embedded.bridge.BrokerBridge")
                .asSubclass(Broker.class)
                .getConstructor()
                .newInstance();
        // The JDK starts its timer thread on first use. It serves the application too, and must not inherit our loader.
        CompletableFuture.delayedExecutor(0, TimeUnit.SECONDS, Runnable::run).execute(() -> {});
    }

    /** Counts a cluster as open until {@link #release}. */
    static synchronized BrokerRuntime acquire() {
        if (instance == null) {
            try {
                instance = new BrokerRuntime();
            } catch (IOException | ReflectiveOperationException e) {
                throw new IllegalStateException("cannot load the embedded RaftMQ broker: " + e, e);
            }
        }
        instance.clusters++;
        return instance;
    }

    void release() {
        synchronized (BrokerRuntime.class) {
            if (--clusters == 0) {
                awaitNoThreads();
            }
        }
    }

    Broker broker() {
        return broker;
    }

    /** Runs work on a new thread that has the broker's context class loader and none of the caller's thread-locals. */
    <T> Task<T> run(String name, Callable<T> work) {
        CompletableFuture<T> result = new CompletableFuture<>();
        Runnable task = () -> {
            try {
                result.complete(work.call());
            } catch (Throwable e) {
                result.completeExceptionally(e);
            }
        };
        Thread thread = new Thread(threads, task, "raftmq-" + name, 0, false);
        thread.setContextClassLoader(loader);
        thread.setDaemon(true);
        thread.start();
        return new Task<>(thread, result);
    }

    private void awaitNoThreads() {
        long deadline = System.nanoTime() + THREAD_EXIT_NANOS;
        boolean interrupted = Thread.interrupted();
        for (List<Thread> alive = alive(); !alive.isEmpty(); alive = alive()) {
            if (System.nanoTime() - deadline > 0) {
                LOG.warn("threads of the embedded RaftMQ broker are still running: {}", alive);
                break;
            }
            Task<?> cleanup = run("cleanup", () -> {
                broker.endIdleThreads();
                return true;
            });
            cleanup.result().join();
            // Netty's global executor idles for up to a second before it ends, unless it is interrupted.
            alive.stream()
                    .filter(thread -> thread.getName().startsWith("globalEventExecutor"))
                    .forEach(Thread::interrupt);
            try {
                cleanup.thread().join();
                for (Thread thread : alive()) {
                    thread.join(100);
                }
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Without the JDK's common pool, which serves the whole JVM but can join the group of its first user. */
    private List<Thread> alive() {
        Thread[] all = new Thread[threads.activeCount() + 16];
        threads.enumerate(all);
        return Arrays.stream(all)
                .filter(Objects::nonNull)
                .filter(thread -> !(thread instanceof ForkJoinWorkerThread))
                .toList();
    }
}
