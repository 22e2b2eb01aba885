package io.raftmq.store.raft;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.commitlog.AppendBatch;
import io.raftmq.store.commitlog.CommitLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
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
    private final Queue<Append> queue = new ConcurrentLinkedQueue<>();
    private volatile @Nullable Thread thread;
    private volatile boolean closed;

    /** A group's part of a write. Neither method may wait for the log. */
    interface Append {
        void addTo(AppendBatch batch);

        void afterWrite();
    }

    private SharedAppender(CommitLog log) {
        this.log = log;
    }

    static SharedAppender start(CommitLog log, FaultHandler faults) {
        SharedAppender appender = new SharedAppender(log);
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
        LockSupport.unpark(thread);
    }

    private void run() {
        thread = Thread.currentThread();
        while (!closed) {
            if (!writeNext()) {
                LockSupport.parkNanos(this, IDLE_NANOS);
            }
        }
        while (writeNext()) {
            // Whatever was submitted before the close.
        }
    }

    private boolean writeNext() {
        List<Append> appends = new ArrayList<>();
        for (Append next; appends.size() < MAX_GROUPS_PER_WRITE && (next = queue.poll()) != null; ) {
            appends.add(next);
        }
        if (appends.isEmpty()) {
            return false;
        }
        AppendBatch batch = log.newBatch();
        appends.forEach(append -> append.addTo(batch));
        batch.write();
        for (Append append : appends) {
            try {
                append.afterWrite();
            } catch (RejectedExecutionException e) {
                LOG.warn("a group's log events were not handled, because the node is stopping", e);
            }
        }
        return true;
    }

    @Override
    public void close() {
        closed = true;
        wake();
    }
}
