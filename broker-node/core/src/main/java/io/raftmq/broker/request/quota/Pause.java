package io.raftmq.broker.request.quota;

import java.util.concurrent.TimeUnit;
import java.util.function.IntToLongFunction;

/**
 * How a reader of old messages is held back. Who asks for much gets shorter answers rather than longer pauses: senders feel
 * each answer, and the more so the longer it is.
 *
 * @param nanos until its answer; 0 = it is not held back
 * @param batches that the answer carries at most
 */
public record Pause(long nanos, int batches) {
    /** At the slowest pace that is a mebibyte. */
    private static final long EVEN_NANOS = TimeUnit.MILLISECONDS.toNanos(125);

    /**
     * @param batches that the reader could have
     * @param nanosForFirst what the {@link CatchUpPace} asks for so many of them
     */
    public static Pause before(int batches, IntToLongFunction nanosForFirst) {
        int first = batches;
        long nanos = nanosForFirst.applyAsLong(first);
        while (nanos > EVEN_NANOS && first > 1) {
            first = (int) Math.max(1, first * EVEN_NANOS / nanos);
            nanos = nanosForFirst.applyAsLong(first);
        }
        return new Pause(nanos, first);
    }
}
