package io.raftmq.broker.replica.host;

import java.util.concurrent.atomic.AtomicLong;

/** Bytes that may be written until the disk is measured again. Thread-safe. */
public final class ByteBudget {
    private final AtomicLong left = new AtomicLong();

    public void set(long bytes) {
        left.set(Math.max(0, bytes));
    }

    public long left() {
        return left.get();
    }

    /** Takes the bytes if more than that is left. */
    public boolean take(long bytes) {
        return left.getAndUpdate(now -> now > bytes ? now - bytes : now) > bytes;
    }
}
