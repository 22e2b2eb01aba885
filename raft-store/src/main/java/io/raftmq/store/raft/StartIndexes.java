package io.raftmq.store.raft;

import java.util.function.LongSupplier;

/**
 * The indexes with which JRaft must start. {@link ResumingSnapshot} and {@link ReplicaLogManager} set them through the order of JRaft's
 * calls, so the result is verified: a wrong one would delete retained entries, or take uncommitted ones for committed.
 */
final class StartIndexes {
    private final long markIndex;
    private final long committedIndex;
    private final long firstIndex;
    private final LongSupplier term;
    private final long termAtStart;
    private volatile boolean contacted;

    /** @param committedIndex see {@link StartCheck#committedInLog} */
    StartIndexes(SnapshotMark mark, long committedIndex, long firstIndex, LongSupplier term) {
        this.markIndex = mark.index();
        this.committedIndex = committedIndex;
        this.firstIndex = firstIndex;
        this.term = term;
        this.termAtStart = term.getAsLong();
    }

    long committedIndex() {
        return committedIndex;
    }

    /** A peer's request may advance the indexes from now on. */
    void requestArrived() {
        if (!contacted) {
            contacted = true;
        }
    }

    /** @throws IllegalStateException if JRaft's indexes, read after its start, are not the expected ones */
    void verify(long first, long applied, long committed) {
        boolean mayHaveAdvanced = contacted || term.getAsLong() != termAtStart;
        boolean tooHigh =
                first > Math.max(firstIndex, markIndex + 1) || applied > committedIndex || committed > committedIndex;
        if (applied < committedIndex || (tooHigh && !mayHaveAdvanced)) {
            throw new IllegalStateException(
                    "JRaft started with the first index %d, applied %d and committed %d, but the log is trimmed up to %d and committed up to %d"
                            .formatted(first, applied, committed, markIndex, committedIndex));
        }
    }
}
