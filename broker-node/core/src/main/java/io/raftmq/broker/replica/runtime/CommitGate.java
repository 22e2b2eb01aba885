package io.raftmq.broker.replica.runtime;

import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Holds a group back that hands over committed entries from a thread of its own, while its partition has too much not yet
 * applied: replays are faster than what they bring about. On the partition's loop nobody is held back: there each handful is
 * applied before the next one comes.
 */
final class CommitGate {
    private final long bound;
    private final BooleanSupplier mayWait;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition moved = lock.newCondition();
    private long inside;
    private boolean bounded;

    /**
     * A gate that holds nobody yet.
     *
     * @param bound bytes that may wait before the next ones are held back
     * @param mayWait whether the calling thread may be held back
     */
    CommitGate(long bound, BooleanSupplier mayWait) {
        this.bound = bound;
        this.mayWait = mayWait;
    }

    /** Counts bytes of entries in, once there is room; a closed-down or not yet started gate holds nobody. */
    void enter(long bytes) {
        lock.lock();
        try {
            while (bounded && inside >= bound && mayWait.getAsBoolean()) {
                moved.awaitUninterruptibly();
            }
            inside += bytes;
        } finally {
            lock.unlock();
        }
    }

    void leave(long bytes) {
        lock.lock();
        try {
            inside -= bytes;
            moved.signalAll();
        } finally {
            lock.unlock();
        }
    }

    /** From now on, or no longer, entries are held back at the bound. */
    void setBounded(boolean holdBack) {
        lock.lock();
        try {
            bounded = holdBack;
            moved.signalAll();
        } finally {
            lock.unlock();
        }
    }
}
