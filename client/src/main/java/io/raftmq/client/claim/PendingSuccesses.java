package io.raftmq.client.claim;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;

/** Limits a consumer's uncommitted successes, which a crash would repeat, to one per thread plus a fixed number. Thread-safe. */
final class PendingSuccesses {
    private final Semaphore room;

    PendingSuccesses(int max) {
        room = new Semaphore(max);
    }

    /**
     * Returns when the calling listener thread may start its next message. An interrupt does not end the wait.
     *
     * @param reported completes, never with a failure, when the request has been answered or has timed out
     */
    void add(CompletableFuture<?> reported) {
        if (room.tryAcquire()) {
            var unused = reported.thenRun(room::release);
        } else {
            reported.join();
        }
    }
}
