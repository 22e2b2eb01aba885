package io.raftmq.broker.partition.state;

import static io.raftmq.broker.partition.state.KeyIndex.WINDOW;

import io.raftmq.broker.partition.format.UnreadableEntryException;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.store.StateReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The rows of the key index that hold many hashes each. A queue entry's hashes first go into one row, a <em>run</em>. The entry that
 * completes a window replaces the window's runs by 256 <em>buckets</em>, so that a search reads only one of them.
 *
 * <pre>
 * 48 lastOffset(8)          a run: the part of a queue entry that lies in the incomplete window
 * 49 window(8) bucket(1)    the items of a complete window whose hashes begin with that byte; absent if there are none
 * </pre>
 *
 * Each value is a series of items in the order in which they were queued: hash(8), offset within the window(2).
 */
public final class PackedKeys {
    private static final byte RUN = 0x48;
    private static final byte BUCKET = 0x49;
    private static final int BUCKETS = 256;
    private static final int ITEM_BYTES = Long.BYTES + Character.BYTES;

    /** A smaller batch would save few writes, and its window could have too many runs to read at once. */
    private static final int MIN_BATCH = 8;

    /** Keeps a window below 14 MB, and so a bucket below the limit of a value, even if all its hashes are equal. */
    private static final int MAX_HASHES_PER_MESSAGE = BatchIndex.MAX_KEYS + 1;

    private PackedKeys() {}

    /** Whether a queue entry's hashes are packed. Replay depends on this rule, so it is part of the format. */
    public static boolean suits(int messages, int hashes) {
        return messages >= MIN_BATCH && hashes >= MIN_BATCH && hashes <= messages * MAX_HASHES_PER_MESSAGE;
    }

    /** Adds the hashes of the messages in [base, end); their slots count from {@code base}. */
    static void add(long base, long end, List<BatchIndex.Entry> hashes, StateOverlay state) {
        for (long window = base / WINDOW; window * WINDOW < end; window++) {
            ByteBuffer run = ByteBuffer.allocate(hashes.size() * ITEM_BYTES);
            for (BatchIndex.Entry found : hashes) {
                long place = base + found.slot() - window * WINDOW;
                if (place >= 0 && place < WINDOW) {
                    run.putLong(found.hash()).putChar((char) place);
                }
            }
            if (run.position() > 0) {
                byte[] items = run.hasRemaining() ? Arrays.copyOf(run.array(), run.position()) : run.array();
                state.put(run(Math.min(end, (window + 1) * WINDOW) - 1), items);
            }
        }
    }

    /** Replaces the runs of a window that has just become complete by its buckets. */
    static void seal(long window, StateOverlay state) {
        byte[] from = run(window * WINDOW);
        byte[] to = run((window + 1) * WINDOW);
        List<byte[]> runs = new ArrayList<>();
        state.scan(from, to, (key, items) -> runs.add(checked(items)));
        if (runs.isEmpty()) {
            return;
        }
        int[] bytes = new int[BUCKETS];
        for (byte[] run : runs) {
            for (int at = 0; at < run.length; at += ITEM_BYTES) {
                bytes[run[at] & 0xff] += ITEM_BYTES;
            }
        }
        ByteBuffer[] buckets = new ByteBuffer[BUCKETS];
        Arrays.setAll(buckets, number -> ByteBuffer.allocate(bytes[number]));
        for (byte[] run : runs) {
            for (int at = 0; at < run.length; at += ITEM_BYTES) {
                buckets[run[at] & 0xff].put(run, at, ITEM_BYTES);
            }
        }
        for (int number = 0; number < BUCKETS; number++) {
            if (bytes[number] > 0) {
                state.put(bucket(window, number), buckets[number].array());
            }
        }
        state.abandon(from, to);
    }

    /** Deletes the windows below {@code window}. They are complete, so they have no runs. */
    static void trim(long window, StateOverlay state) {
        state.abandon(bucket(0, 0), bucket(window, 0));
    }

    /** Sets the bits of a complete window's messages with that hash. */
    static void findInBucket(long hash, long window, StateReader state, BitSet hits) {
        byte[] items = state.get(bucket(window, (int) (hash >>> 56)));
        if (items != null) {
            find(hash, items, hits);
        }
    }

    /** The same for the incomplete window. It skips the runs that end before {@code from}. */
    static void findInRuns(long hash, long from, StateReader state, BitSet hits) {
        state.scan(run(from), run((from / WINDOW + 1) * WINDOW), (key, items) -> {
            find(hash, items, hits);
            return true;
        });
    }

    private static void find(long hash, byte[] value, BitSet hits) {
        ByteBuffer items = ByteBuffer.wrap(checked(value));
        for (int at = 0; at < value.length; at += ITEM_BYTES) {
            if (items.getLong(at) == hash) {
                hits.set(items.getChar(at + Long.BYTES));
            }
        }
    }

    private static byte[] checked(byte[] items) {
        if (items.length % ITEM_BYTES != 0) {
            throw new UnreadableEntryException("a row of the key index is truncated at " + items.length + " bytes");
        }
        return items;
    }

    private static byte[] run(long lastOffset) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(RUN).putLong(lastOffset).array();
    }

    private static byte[] bucket(long window, int number) {
        return ByteBuffer.allocate(2 + Long.BYTES)
                .put(BUCKET)
                .putLong(window)
                .put((byte) number)
                .array();
    }
}
