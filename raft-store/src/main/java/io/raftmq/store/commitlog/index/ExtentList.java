package io.raftmq.store.commitlog.index;

import io.raftmq.store.commitlog.segment.EntryTable;
import io.raftmq.store.commitlog.segment.Segment;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A group's extents, ordered by index and disjoint; keeps each segment's counters of live entries and bytes. Not
 * thread-safe: guarded by the group's index.
 */
final class ExtentList {
    private final ExtentRows rows = new ExtentRows();
    /** Rows as they were inserted with a table. They are compacted once their segment is sealed. */
    private final List<Extent> unsealed = new ArrayList<>(0);

    private long bytes;

    long bytes() {
        return bytes;
    }

    /** Bytes of the entries in [from, end), about. */
    long bytes(long from, long end) {
        long sum = 0;
        for (int row = rowFrom(from); from < end && row < rows.size() && rows.first(row) < end; row++) {
            sum += rows.get(row).part(Math.max(from, rows.first(row)), Math.min(end - 1, rows.last(row))).bytes;
        }
        return sum;
    }

    @Nullable
    Extent find(long index) {
        int row = rowOf(index);
        return row < 0 ? null : rows.get(row);
    }

    /** 0 if there is no such entry. */
    long term(long index) {
        int row = rowOf(index);
        return row < 0 ? 0 : rows.term(row);
    }

    /** The first index from {@code first} on that has no entry, if no entry lies below {@code first}. */
    long firstMissing(long first) {
        long expected = first;
        for (int row = 0; row < rows.size() && rows.first(row) == expected; row++) {
            expected = rows.last(row) + 1;
        }
        return expected;
    }

    List<Extent> in(Segment segment) {
        List<Extent> found = new ArrayList<>();
        for (int row = 0; row < rows.size(); row++) {
            if (rows.segment(row) == segment) {
                found.add(rows.get(row));
            }
        }
        return found;
    }

    /** See {@link GroupIndex#endsIn}. */
    long[] endsIn(long[] starts) {
        long[] ends = new long[starts.length];
        for (int row = 0; row < rows.size(); row++) {
            int at = Arrays.binarySearch(starts, rows.segment(row).start());
            if (at >= 0) {
                ends[at] = rows.last(row) + 1;
            }
        }
        return ends;
    }

    /** Adds the entry after the last; its table has it already. */
    void append(Segment segment, long index, long term, EntryTable table, long recordBytes) {
        int tail = rows.size() - 1;
        if (tail >= 0 && rows.hasTable(tail, table) && rows.last(tail) == index - 1) {
            rows.extend(tail, recordBytes);
            segment.addLive(1, recordBytes);
            bytes += recordBytes;
        } else {
            insert(tail + 1, new Extent(segment, index, index, term, recordBytes, table, 0));
        }
    }

    void cutAbove(long kept) {
        if (kept < Long.MAX_VALUE) {
            cut(kept + 1, Long.MAX_VALUE);
        }
    }

    void cutBelow(long kept) {
        if (kept > 0) {
            cut(0, kept - 1);
        }
    }

    void clear() {
        remove(0, rows.size());
        unsealed.clear();
    }

    /** Puts an extent over whatever lies at its indexes. */
    void overlay(Extent fresh) {
        cut(fresh.first, fresh.last);
        insert(rowFrom(fresh.first), fresh);
    }

    /** Removes the entries [from, to]. */
    private void cut(long from, long to) {
        int begin = rowFrom(from);
        int end = begin;
        while (end < rows.size() && rows.first(end) <= to) {
            end++;
        }
        if (begin == end) {
            return;
        }
        Extent head = rows.get(begin);
        Extent tail = rows.get(end - 1);
        remove(begin, end);
        if (tail.last > to) {
            put(begin, tail.part(to + 1, tail.last));
        }
        if (head.first < from) {
            put(begin, head.part(head.first, from - 1));
        }
    }

    private void insert(int row, Extent fresh) {
        unsealed.removeIf(this::compact);
        Extent extent = fresh.compacted();
        if (extent.table != null) {
            unsealed.add(extent);
        }
        put(row, extent);
    }

    /** Drops the table from all rows that have it, if its segment is sealed; returns whether that attempt is over. */
    private boolean compact(Extent inserted) {
        EntryTable table = inserted.table;
        if (table == null || !inserted.segment.isSettled()) {
            return false;
        }
        for (int row = rowFrom(inserted.first); row < rows.size() && rows.first(row) <= table.lastIndex(); row++) {
            if (rows.hasTable(row, table)) {
                rows.set(row, rows.get(row).compacted());
            }
        }
        return true;
    }

    private void put(int row, Extent extent) {
        rows.insert(row, extent);
        count(row, 1);
    }

    private void remove(int from, int end) {
        for (int row = from; row < end; row++) {
            count(row, -1);
        }
        rows.remove(from, end);
    }

    private void count(int row, long sign) {
        rows.segment(row).addLive(sign * rows.count(row), sign * rows.bytes(row));
        bytes += sign * rows.bytes(row);
    }

    /** The row that has the entry, or -1. */
    private int rowOf(long index) {
        int row = rowFrom(index);
        return row < rows.size() && rows.first(row) <= index ? row : -1;
    }

    /** The first row that ends at {@code index} or later; the number of rows if none does. */
    private int rowFrom(long index) {
        int high = rows.size();
        // Every append asks for the last row.
        int low = high > 1 && rows.last(high - 2) < index ? high - 1 : 0;
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (rows.last(middle) < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }
}
