package io.raftmq.broker.request.quota;

import java.util.PriorityQueue;

/**
 * How many readers of a node are pausing. Each is known by the end of its pause alone, so one that goes away meanwhile need not say so.
 * Thread-safe.
 */
final class HeldReaders {
    /** So many have so little each that more make no difference. */
    static final int MOST = 4_096;

    private final PriorityQueue<Long> endsNanos = new PriorityQueue<>((one, other) -> Long.signum(one - other));

    synchronized void add(long nowNanos, long pauseNanos) {
        if (count(nowNanos) < MOST) {
            endsNanos.add(nowNanos + pauseNanos);
        }
    }

    synchronized int count(long nowNanos) {
        while (!endsNanos.isEmpty() && endsNanos.peek() - nowNanos <= 0) {
            endsNanos.remove();
        }
        return endsNanos.size();
    }
}
