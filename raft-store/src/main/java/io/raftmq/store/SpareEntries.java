package io.raftmq.store;

/**
 * The entries of a Raft group that may be deleted under disk pressure: those before {@code end}, except pinned ones. A
 * log is trimmed only at its start, so entries after pinned ones can be deleted only once the pinned ones have been
 * rewritten.
 *
 * @param pinnedFirst Raft index of the first pinned entry; no entry below it is needed
 * @param pinnedEnd the index after the last pinned entry; {@code pinnedFirst} if none is pinned
 * @param end the first index that must be kept
 */
public record SpareEntries(long pinnedFirst, long pinnedEnd, long end) {
    /** Every entry must be kept. */
    public static final SpareEntries NONE = new SpareEntries(0, 0, 0);

    public SpareEntries {
        if (pinnedFirst > pinnedEnd || pinnedEnd > end) {
            throw new IllegalArgumentException("pinned " + pinnedFirst + " to " + pinnedEnd + ", end " + end);
        }
    }
}
