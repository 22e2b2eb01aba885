package io.raftmq.broker.request.backup;

import com.google.protobuf.MessageLite;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.store.DamagedEntryException;
import io.raftmq.store.commitlog.api.LogFullException;
import io.raftmq.store.threads.Periodic;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread for requests that block. The first request starts it. */
final class BackupThread {
    private static final Logger LOG = LoggerFactory.getLogger(BackupThread.class);
    private static final int MAX_WAITING = 32;
    private static final int RETRY_MS = 500;

    private final ScheduledThreadPoolExecutor thread;
    private final Semaphore waiting = new Semaphore(MAX_WAITING);
    private final AtomicBoolean sweeping = new AtomicBoolean();
    private final Runnable endExpired;

    interface Work {
        /** @throws IOException if the tier's store fails */
        MessageLite get() throws IOException;
    }

    /** @param endExpired runs on the thread every second */
    BackupThread(String name, Runnable endExpired) {
        this.thread = new ScheduledThreadPoolExecutor(1, new DefaultThreadFactory(name, true));
        this.endExpired = endExpired;
    }

    void run(Call call, Work work) {
        if (!waiting.tryAcquire()) {
            call.fail(Failures.of(ErrorCode.BUSY, "too many backup and restore requests are waiting", RETRY_MS));
            return;
        }
        try {
            if (!sweeping.getAndSet(true)) {
                Periodic.start(thread, endExpired, 1, 1, TimeUnit.SECONDS);
            }
            thread.execute(() -> {
                waiting.release();
                answer(call, work);
            });
        } catch (RejectedExecutionException e) {
            call.fail(Failures.of(ErrorCode.NOT_READY, "this node is stopping", RETRY_MS));
        }
    }

    private static void answer(Call call, Work work) {
        if (!call.isOpen()) {
            call.abandon();
            return;
        }
        try {
            call.answer(work.get());
        } catch (InvalidRequestException e) {
            call.fail(Failures.of(e.code(), String.valueOf(e.getMessage()), RETRY_MS));
        } catch (DamagedEntryException e) {
            call.fail(Failures.of(ErrorCode.DAMAGED_DATA, String.valueOf(e.getMessage()), RETRY_MS));
        } catch (IOException e) {
            call.fail(Failures.of(ErrorCode.BUSY, "tier.store is unavailable: " + e.getMessage(), RETRY_MS));
        } catch (LogFullException e) {
            call.fail(Failures.of(ErrorCode.DISK_FULL, String.valueOf(e.getMessage()), RETRY_MS));
        } catch (IllegalArgumentException | MalformedException e) {
            call.fail(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            LOG.warn("{} failed", call.api(), e);
            call.failForFault();
        }
    }

    /** Returns whether the thread has ended. */
    boolean stop(boolean interrupt) {
        if (interrupt) {
            thread.shutdownNow();
        } else {
            thread.shutdown();
        }
        try {
            return thread.awaitTermination(10, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
