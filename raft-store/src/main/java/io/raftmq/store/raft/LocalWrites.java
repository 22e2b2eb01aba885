package io.raftmq.store.raft;

import io.raftmq.store.state.StateStore;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Makes a replica's local records durable in the background. None is written once it has stopped: it may be erased next. */
final class LocalWrites {
    private final StateStore store;
    private final Executor pool;
    private CompletableFuture<?> last = CompletableFuture.completedFuture(null);
    private boolean closed;

    LocalWrites(StateStore store, Executor pool) {
        this.store = store;
        this.pool = pool;
    }

    /** Runs {@code write} and flushes the state. Returns at once. */
    synchronized CompletableFuture<Void> durably(Runnable write) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the replica has stopped"));
        }
        CompletableFuture<Void> done = last.thenRunAsync(
                () -> {
                    write.run();
                    store.flush();
                },
                pool);
        last = done.handle((nothing, failure) -> null);
        return done;
    }

    /** Waits for the writes in flight. */
    void close() {
        CompletableFuture<?> inFlight;
        synchronized (this) {
            closed = true;
            inFlight = last;
        }
        inFlight.join();
    }
}
