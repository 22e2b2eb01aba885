package io.raftmq.store.raft;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.commitlog.AppendBatch;
import io.raftmq.store.commitlog.CommitLog;
import io.raftmq.store.threads.LoopIterations;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One thread that makes the small appends of all groups of a node. JRaft's log storage blocks, so each group would otherwise
 * wake a thread of its own for every append. The queue holds each group at most once.
 */
final class SharedAppender implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SharedAppender.class);

    /** Limits how long the first group of a write waits for the others. */
    private static final int MAX_GROUPS_PER_WRITE = 256;

    /** An event loop that stalls before it wakes this thread delays its appends no longer. */
    private static final long IDLE_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private final CommitLog log;
    private final FaultHandler faults;
    private final Queue<Append> queue = new ConcurrentLinkedQueue<>();
    /** The loops that will wake this thread at the end of their iteration. */
    private final Set<EventExecutor> waking = ConcurrentHashMap.newKeySet();

    private final AtomicBoolean woken = new AtomicBoolean();
    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    /** A group's part of a write. No method may wait for the log. */
    interface Append {
        void addTo(AppendBatch batch);

        /** Where {@link #afterWrite} runs, unless that loop is ending. */
        EventExecutor loop();

        void afterWrite();
    }

    private SharedAppender(CommitLog log, FaultHandler faults) {
        this.faults = faults;
        this.log = log;
    }

    static SharedAppender start(CommitLog log, FaultHandler faults) {
        SharedAppender appender = new SharedAppender(log, faults);
        log.appenders().execute(() -> {
            try {
                appender.run();
            } catch (Throwable e) {
                // Entries may be in the log without an fsync, and every group would wait for this thread.
                faults.fatal("appending to the log", e);
            }
        });
        return appender;
    }

    /** Queues an append, which starts at the next {@link #wake}. Returns false if the appender has stopped and will not make it. */
    boolean submit(Append append) {
        queue.add(append);
        return !(closed && queue.remove(append));
    }

    void wake() {
        if (!woken.getAndSet(true)) {
            LockSupport.unpark(thread);
        }
    }

    /** On {@code loop}, lets all appends of its current iteration join one write. On any other thread, as {@link #wake}. */
    void wakeAfterIteration(EventExecutor loop) {
        if (!loop.inEventLoop() || loop.isShuttingDown()) {
            wake();
        } else if (!waking.contains(loop)) {
            LoopIterations.atEnd(loop, () -> {
                waking.remove(loop);
                wake();
            });
            waking.add(loop);
        }
    }

    private void run() {
        thread = Thread.currentThread();
        while (!closed) {
            awaitWake();
            if (writeNext() == MAX_GROUPS_PER_WRITE) {
                woken.set(true);
            }
        }
        while (writeNext() > 0) {
            // Whatever was submitted before the close.
        }
    }

    private void awaitWake() {
        long deadline = System.nanoTime() + IDLE_NANOS;
        for (long left = IDLE_NANOS; left > 0 && !woken.getAndSet(false); left = deadline - System.nanoTime()) {
            LockSupport.parkNanos(this, left);
        }
    }

    /** Returns the number of appends. */
    private int writeNext() {
        List<Append> appends = new ArrayList<>();
        for (Append next; appends.size() < MAX_GROUPS_PER_WRITE && (next = queue.poll()) != null; ) {
            appends.add(next);
        }
        if (appends.isEmpty()) {
            return 0;
        }
        AppendBatch batch = log.newBatch();
        appends.forEach(append -> append.addTo(batch));
        batch.write();
        Map<EventExecutor, List<Append>> byLoop = new LinkedHashMap<>();
        for (Append append : appends) {
            byLoop.computeIfAbsent(append.loop(), loop -> new ArrayList<>()).add(append);
        }
        byLoop.forEach(this::handBack);
        return appends.size();
    }

    /** One task wakes the loop once, and its responses leave in one socket write. */
    private void handBack(EventExecutor loop, List<Append> written) {
        if (loop.isShuttingDown()) {
            finish(written); // it might accept the task and never run it
            return;
        }
        try {
            loop.execute(() -> finish(written));
        } catch (RejectedExecutionException ended) {
            finish(written);
        }
    }

    private void finish(List<Append> appends) {
        for (Append append : appends) {
            try {
                append.afterWrite();
            } catch (RejectedExecutionException e) {
                LOG.warn("a group's log events were not handled, because the node is stopping", e);
            } catch (RuntimeException | Error e) {
                faults.fatal("appending to the log", e);
            }
        }
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }
}
