package io.raftmq.broker.partition.model;

/**
 * Where recent recoveries cut a partition's history.
 *
 * @param firstOffset this and later offsets may have belonged to other messages
 * @param raftIndex of the last recovery's entry, which tells recoveries apart
 * @param sinceMs the time of the next entry; 0 until there is one
 */
public record OffsetReuse(long firstOffset, long raftIndex, long sinceMs) {
    public static final OffsetReuse NONE = new OffsetReuse(0, 0, 0);
    public static final long RECENT_MS = 24 * 3_600_000L;

    /** Whether clients may still come with positions in the lost history. */
    public boolean isRecent(long nowMs) {
        return raftIndex > 0 && (sinceMs == 0 || nowMs - sinceMs < RECENT_MS);
    }

    public OffsetReuse afterEntry(long timeMs) {
        return raftIndex > 0 && sinceMs == 0 ? new OffsetReuse(firstOffset, raftIndex, timeMs) : this;
    }
}
