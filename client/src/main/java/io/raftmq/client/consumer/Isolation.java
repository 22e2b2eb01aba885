package io.raftmq.client.consumer;

import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets a listener call run while no other call of its consumer does: if the process dies then, that call's message is the cause.
 * Thread-safe.
 */
final class Isolation {
    private final int threads;
    private final Duration patience;
    /** Fair, so that a call that waits to be alone holds back later ones. */
    private final Semaphore running;
    /** A wait was given up. Nobody waits again until the call that hangs has returned. */
    private volatile boolean hung;

    /** @param patience after so long a call goes ahead anyway: the one that it waits for hangs */
    Isolation(int threads, Duration patience) {
        this.threads = threads;
        this.patience = patience;
        this.running = new Semaphore(threads, true);
    }

    /** Waits for the call's turn, and returns what is to be passed to {@link #leave}. */
    int enter(boolean alone) {
        int permits = alone ? threads : 1;
        if (hung && running.availablePermits() == threads) {
            hung = false;
        }
        try {
            if (running.tryAcquire(permits, hung ? 0 : patience.toNanos(), TimeUnit.NANOSECONDS)) {
                return permits;
            }
            hung = true;
            return 0;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return 0;
        }
    }

    void leave(int permits) {
        running.release(permits);
    }
}
