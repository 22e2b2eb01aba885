package io.raftmq.store.commitlog.index;

import io.raftmq.store.commitlog.segment.EntryTable;
import io.raftmq.store.commitlog.segment.Segment;
import org.jspecify.annotations.Nullable;

/** Consecutive retained entries of one group and one term that lie in one segment: a copy of a row of {@link ExtentRows}. */
public final class Extent {
    public final Segment segment;
    public final long first;
    public final long last;
    public final long term;
    /** The size of the entries' records; an estimate once some have been cut off. */
    final long bytes;
    /** Holds the entries' places; null when only the segment's sidecar does. */
    public final @Nullable EntryTable table;
    /** Without a table: the position of the first entry in the sidecar. */
    final int ordinal;

    Extent(Segment segment, long first, long last, long term, long bytes, @Nullable EntryTable table, int ordinal) {
        this.segment = segment;
        this.first = first;
        this.last = last;
        this.term = term;
        this.bytes = bytes;
        this.table = table;
        this.ordinal = ordinal;
    }

    Extent(Segment segment, long first, long last, long term, EntryTable table) {
        this(segment, first, last, term, table.bytes(last - first + 1), table, 0);
    }

    long count() {
        return last - first + 1;
    }

    /** The entries [from, to] of this extent, with their share of its bytes. */
    Extent part(long from, long to) {
        long entries = to - from + 1;
        long share = entries == count() ? bytes : (long) ((double) bytes / count() * entries);
        return new Extent(segment, from, to, term, share, table, ordinal + (int) (from - first));
    }

    /** This extent without its table, if the sidecar has taken the table over. */
    Extent compacted() {
        return table == null || !table.isInSidecar()
                ? this
                : new Extent(segment, first, last, term, bytes, null, table.ordinal(first));
    }

    EntryPlace place(long index) {
        return table == null
                ? new EntryPlace(segment, index, term, -1, ordinal + (int) (index - first))
                : new EntryPlace(segment, index, term, table.place(index), table.ordinal(index));
    }
}
