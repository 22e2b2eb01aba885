package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import java.io.File;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps one replica's snapshot downloads within the node's room. A snapshot's size is known only at its end, so a download is stopped when
 * the room runs out, and the next one waits for more than that. The log that the snapshot replaces counts as room.
 */
final class SnapshotRoom {
    /** Stays free on the file system even if a quorum needs the replica. */
    private static final long MARGIN_BYTES = 8 << 20;

    /** The leader's state may shrink. */
    private static final long REMEMBER_NANOS = TimeUnit.MINUTES.toNanos(10);

    private final GroupId group;
    private final AppendGate gate;
    private final LongSupplier logBytes;
    private final File directory;

    private volatile long lackedBytes;
    private volatile long lackedNanos;

    /** What the current download may use without asking the gate again. */
    private volatile long granted;

    SnapshotRoom(GroupId group, AppendGate gate, LongSupplier logBytes, File directory) {
        this.group = group;
        this.gate = gate;
        this.logBytes = logBytes;
        this.directory = directory;
    }

    /** Does not block. */
    boolean admitsOffer() {
        long growth = expected() - logBytes.getAsLong();
        return growth < 0 || gate.admits(group, growth, true);
    }

    /** Whether a download may begin. */
    boolean begin() {
        granted = Math.max(expected(), logBytes.getAsLong());
        return directory.getUsableSpace() > expected() + MARGIN_BYTES;
    }

    /**
     * Whether the download may go on.
     *
     * @param complete whether it is about to be imported, which takes as much space again
     */
    boolean admits(long downloaded, boolean complete) {
        long needed = complete ? 2 * downloaded : downloaded;
        boolean fits = directory.getUsableSpace() > downloaded + MARGIN_BYTES
                && (needed <= granted || gate.admits(group, needed - granted, true));
        granted = Math.max(granted, needed);
        if (!fits || complete) {
            lackedBytes = fits ? 0 : 2 * downloaded;
            lackedNanos = System.nanoTime();
        }
        return fits;
    }

    private long expected() {
        return System.nanoTime() - lackedNanos < REMEMBER_NANOS ? lackedBytes : 0;
    }
}
