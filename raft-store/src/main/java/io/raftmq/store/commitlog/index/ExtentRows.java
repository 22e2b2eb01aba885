package io.raftmq.store.commitlog.index;

import io.raftmq.store.commitlog.segment.EntryTable;
import io.raftmq.store.commitlog.segment.Segment;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * A list of extents packed into two arrays. A node has one extent for each pair of group and segment, millions in a large
 * log, so an extent of a sealed segment takes 32 bytes and no object. Not thread-safe.
 */
final class ExtentRows {
    private static final int FIRST = 0;
    private static final int TERM = 8;
    private static final int COUNT = 16;
    private static final int ORDINAL = 20;
    /** The extent's bytes, in the unit that records are padded to: a segment may be larger than an int counts. */
    private static final int WORDS = 24;

    private static final int ROW = 28;
    private static final int WORD = 8;
    private static final int SPARE_ROWS = 2;

    private ByteBuffer numbers = ByteBuffer.allocate(0);
    /** For each row its {@link Segment}, or an {@link Unsealed}. */
    private Object[] sources = new Object[0];

    private int size;

    private record Unsealed(Segment segment, EntryTable table) {}

    int size() {
        return size;
    }

    long first(int row) {
        return numbers.getLong(row * ROW + FIRST);
    }

    long last(int row) {
        return first(row) + count(row) - 1;
    }

    int count(int row) {
        return numbers.getInt(row * ROW + COUNT);
    }

    long term(int row) {
        return numbers.getLong(row * ROW + TERM);
    }

    long bytes(int row) {
        return (long) numbers.getInt(row * ROW + WORDS) * WORD;
    }

    Segment segment(int row) {
        return sources[row] instanceof Unsealed unsealed ? unsealed.segment : (Segment) sources[row];
    }

    boolean hasTable(int row, EntryTable table) {
        return sources[row] instanceof Unsealed unsealed && unsealed.table == table;
    }

    Extent get(int row) {
        EntryTable table = sources[row] instanceof Unsealed unsealed ? unsealed.table : null;
        int ordinal = numbers.getInt(row * ROW + ORDINAL);
        return new Extent(segment(row), first(row), last(row), term(row), bytes(row), table, ordinal);
    }

    /** Stores the extent; its bytes are rounded down to whole words. */
    void set(int row, Extent extent) {
        int at = row * ROW;
        numbers.putLong(at + FIRST, extent.first)
                .putLong(at + TERM, extent.term)
                .putInt(at + COUNT, (int) extent.count())
                .putInt(at + ORDINAL, extent.ordinal)
                .putInt(at + WORDS, (int) (extent.bytes / WORD));
        sources[row] = extent.table == null ? extent.segment : new Unsealed(extent.segment, extent.table);
    }

    /** Adds one entry, whose record has so many bytes, to the end of a row. */
    void extend(int row, long recordBytes) {
        numbers.putInt(row * ROW + COUNT, count(row) + 1);
        numbers.putInt(row * ROW + WORDS, (int) ((bytes(row) + recordBytes) / WORD));
    }

    void insert(int row, Extent extent) {
        if (size == sources.length) {
            resize();
        }
        shift(row, row + 1);
        set(row, extent);
    }

    /** Removes the rows [from, end). */
    void remove(int from, int end) {
        int before = size;
        shift(end, from);
        Arrays.fill(sources, size, before, null);
        if (sources.length > 2 * (size + SPARE_ROWS)) {
            resize();
        }
    }

    /** Moves the rows from {@code from} on so that they begin at {@code to}. */
    private void shift(int from, int to) {
        System.arraycopy(sources, from, sources, to, size - from);
        System.arraycopy(numbers.array(), from * ROW, numbers.array(), to * ROW, (size - from) * ROW);
        size += to - from;
    }

    private void resize() {
        int capacity = size + size / 8 + SPARE_ROWS;
        sources = Arrays.copyOf(sources, capacity);
        numbers =
                ByteBuffer.wrap(Arrays.copyOf(numbers.array(), capacity * ROW)).order(ByteOrder.nativeOrder());
    }
}
