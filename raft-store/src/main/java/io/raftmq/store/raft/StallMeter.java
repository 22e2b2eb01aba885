package io.raftmq.store.raft;

import io.raftmq.store.transport.net.DiskReport;

/** Measures disk stalls from regular samples of the log's operation in progress. Pure; not thread-safe. */
final class StallMeter {
    /** A stall is remembered for at least this long, and at most twice as long. */
    static final long WINDOW_MILLIS = 15_000;
    /** A longer gap between samples is a pause of this process, and says nothing about the disk. */
    private static final long MAX_GAP_MILLIS = 500;

    private long operation;
    private long stalled;
    private long windowAge;
    private long worstInWindow;
    private long worstInLastWindow;

    /**
     * Takes a sample.
     *
     * @param inProgress see {@link io.raftmq.store.commitlog.CommitLog#operationInProgress}
     * @param elapsedMillis since the previous sample
     */
    DiskReport sample(long inProgress, long elapsedMillis) {
        long elapsed = Math.min(elapsedMillis, MAX_GAP_MILLIS);
        stalled = inProgress != 0 && inProgress == operation ? Math.min(stalled + elapsed, Integer.MAX_VALUE) : 0;
        operation = inProgress;
        windowAge += elapsed;
        if (windowAge >= WINDOW_MILLIS) {
            windowAge = 0;
            worstInLastWindow = worstInWindow;
            worstInWindow = 0;
        }
        worstInWindow = Math.max(worstInWindow, stalled);
        return new DiskReport((int) stalled, (int) Math.max(worstInWindow, worstInLastWindow));
    }
}
