package io.raftmq.client.objectstore;

import io.raftmq.client.wire.text.Counts;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Repeats a request with growing pauses, until the timeout has passed since its first failure. Thread-safe. */
final class Retries {
    private static final long FIRST_PAUSE_MS = 50;
    private static final long MAX_PAUSE_MS = 2_000;

    interface Attempt<T> {
        T run() throws IOException;
    }

    private final Duration timeout;

    /** Set from a request that timed out until the next success, so that cleaning up after an outage does not wait again. */
    private volatile boolean down;

    Retries(Duration timeout) {
        this.timeout = timeout;
    }

    <T> T run(Attempt<T> attempt) throws IOException {
        long failedNanos = 0;
        long pauseMs = FIRST_PAUSE_MS;
        for (int attempts = 1; ; attempts++) {
            try {
                T result = attempt.run();
                down = false;
                return result;
            } catch (TransientException e) {
                failedNanos = attempts == 1 ? System.nanoTime() : failedNanos;
                long leftMs =
                        timeout.minusNanos(System.nanoTime() - failedNanos).toMillis();
                if (down || leftMs <= 0) {
                    down = true;
                    throw new IOException(e.getMessage() + " (" + Counts.of(attempts, "attempt") + ")", e);
                }
                sleep(Math.min(leftMs, ThreadLocalRandom.current().nextLong(pauseMs / 2, pauseMs)));
                pauseMs = Math.min(MAX_PAUSE_MS, 2 * pauseMs);
            }
        }
    }

    private static void sleep(long millis) throws InterruptedIOException {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
