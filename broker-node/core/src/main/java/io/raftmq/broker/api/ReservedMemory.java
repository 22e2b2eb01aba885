package io.raftmq.broker.api;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ResponseMemory} that one request of a front end holds. It starts empty, grows with each read that is made
 * {@link Request#into into} it, and is closed when the response has left. Thread-safe.
 */
public final class ReservedMemory implements AutoCloseable {
    final Recipient recipient;
    /** Guarded by the budget's lock, like {@link #bytes}. */
    final List<ResponseMemory.Waiter> waiters = new ArrayList<>(0);

    volatile long bytes;

    private final ResponseMemory budget;
    /** Requests that read nothing never take the lock. */
    private volatile boolean touched;

    private volatile boolean closed;
    private volatile @Nullable Runnable whenLost;

    ReservedMemory(ResponseMemory budget, Recipient recipient) {
        this.budget = budget;
        this.recipient = recipient;
    }

    public ResponseMemory budget() {
        return budget;
    }

    /** The bytes that the front end needs to decode and encode one uncompressed byte. */
    public int copies() {
        return recipient.copies();
    }

    public boolean isEmpty() {
        return bytes == 0;
    }

    public boolean isClosed() {
        return closed;
    }

    /** Grows if that needs no wait. */
    public boolean tryAdd(long more) {
        touched = true;
        return budget.tryAdd(this, more);
    }

    /**
     * Grows when its turn comes.
     *
     * @param kind one of a few values; kinds take turns
     * @param deadlineNanos only orders the queue: the caller gives up by completing the result with false
     * @return completed on any thread; with false if the reservation is closed first
     */
    public CompletableFuture<Boolean> add(long more, Object kind, long deadlineNanos) {
        touched = true;
        return budget.add(this, more, kind, deadlineNanos);
    }

    /** Counts bytes that are in memory already, whatever the limit. */
    public void count(long more) {
        whileOpen(() -> budget.resize(this, bytes + more));
    }

    public void release(long fewer) {
        if (fewer > 0) {
            whileOpen(() -> budget.resize(this, Math.max(0, bytes - fewer)));
        }
    }

    /** The response is encoded, and only the client's reading can free it. Called at most once. */
    public void sending(long encodedBytes) {
        whileOpen(() -> {
            budget.resize(this, encodedBytes);
            recipient.sending(this, encodedBytes);
        });
    }

    private void whileOpen(Runnable change) {
        touched = true;
        budget.change(() -> {
            if (!closed) {
                change.run();
            }
        });
    }

    /** Sets what {@link #lost} runs. */
    public void whenLost(Runnable task) {
        whenLost = task;
    }

    /** Closes it because the messages certainly did not reach the client. */
    public void lost() {
        close();
        Runnable task = whenLost;
        if (task != null) {
            task.run();
        }
    }

    /** Frees everything, also what a read that is still in flight would add. May be called again. */
    @Override
    public void close() {
        closed = true;
        if (touched) {
            List<ResponseMemory.Waiter> dropped = new ArrayList<>(0);
            budget.change(() -> {
                dropped.addAll(waiters);
                dropped.forEach(budget::dequeue);
                budget.resize(this, 0);
                recipient.sent(this);
            });
            dropped.forEach(waiter -> waiter.granted().complete(false));
        }
    }
}
