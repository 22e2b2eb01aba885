package io.raftmq.store.commitlog.write;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** {@code commitlog-writer}, {@code commitlog-background} and the {@link Appender}s. */
final class RealThreads implements LogThreads {
    private static final long BACKGROUND_END_SECONDS = 60;

    private final ExecutorService background = Executors.newSingleThreadExecutor(task -> {
        Thread thread = new Thread(task, "commitlog-background");
        thread.setDaemon(true);
        return thread;
    });
    private final AtomicInteger appendersMade = new AtomicInteger();
    private final ExecutorService appenders = Executors.newCachedThreadPool(
            task -> new Appender(task, "commitlog-appender-" + appendersMade.incrementAndGet()));
    private volatile @Nullable WriteCombiner writer;

    @Override
    public Executor background() {
        return background;
    }

    @Override
    public Executor appenders() {
        return appenders;
    }

    @Override
    public void start(LogCore core, LogCounters counters) {
        WriteCombiner thread = new WriteCombiner(core, counters);
        writer = thread;
        thread.start();
    }

    @Override
    public void run(Request request) {
        startedWriter().run(request);
    }

    @Override
    public void runAll(List<Request> requests) {
        startedWriter().runAll(requests);
    }

    private WriteCombiner startedWriter() {
        WriteCombiner thread = writer;
        if (thread == null) {
            throw new IllegalStateException("the log is not open");
        }
        return thread;
    }

    @Override
    public void close() {
        WriteCombiner thread = writer;
        if (thread != null) {
            thread.close();
        }
        appenders.shutdown();
        background.shutdown();
        try {
            if (!background.awaitTermination(BACKGROUND_END_SECONDS, TimeUnit.SECONDS)) {
                throw new IllegalStateException("the log's background tasks did not stop");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
