package io.raftmq.store.raft;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Tells when a group's lock may be held for long. JRaft holds it while it fsyncs the term and the vote, and most steps need it. On a
 * slow disk such a step would stall its event loop, and with it the node's pings, clients and other groups. Thread-safe.
 */
final class SlowVotes {
    /** Nearly the silence that makes a node suspect. A shorter wait costs less than threads for thousands of elections. */
    static final int SLOW_MILLIS = 400;

    /** An election has several writes, with a wait for the log between them. A step must not return to the loop just before the next. */
    static final int STALLS_TO_SETTLE = 3;

    private final IntSupplier worstStallMillis;
    private final LongSupplier nanos;
    private volatile boolean writing;
    private volatile boolean written;
    private volatile long writtenNanos;

    /** @param worstStallMillis the disk's longest recent stall */
    SlowVotes(IntSupplier worstStallMillis, LongSupplier nanos) {
        this.worstStallMillis = worstStallMillis;
        this.nanos = nanos;
    }

    /** Runs a write of the vote. JRaft's lock admits one at a time. */
    void during(Runnable write) {
        writing = true;
        try {
            write.run();
        } finally {
            writtenNanos = nanos.getAsLong();
            written = true;
            writing = false;
        }
    }

    boolean mayHoldLock() {
        long stall = worstStallMillis.getAsInt();
        if (stall < SLOW_MILLIS) {
            return false;
        }
        return writing
                || (written
                        && nanos.getAsLong() - writtenNanos < TimeUnit.MILLISECONDS.toNanos(STALLS_TO_SETTLE * stall));
    }
}
