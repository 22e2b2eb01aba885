package io.raftmq.store.check;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Sleeps that end at once when the store closes. No interrupt is used, since one would close a file that is being written. */
final class Pause {
    private final CountDownLatch closed = new CountDownLatch(1);

    /** Returns false if the store is closing. */
    boolean sleep(long millis) {
        try {
            return !closed.await(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    void close() {
        closed.countDown();
    }
}
