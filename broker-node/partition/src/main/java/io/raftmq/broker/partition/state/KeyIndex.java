package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.client.wire.BatchIndex;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * Finds messages by hashes of their keys and unique ids. The index is divided into windows of {@value #WINDOW} offsets, so
 * retention deletes whole windows by range. A hash is either a row of its own, without a value and ordered by hash within its
 * window, or one of many in a row of {@link PackedKeys}. A window may hold both kinds. Times need no index of their own, since
 * offsets rise with them.
 */
public final class KeyIndex {
    static final int WINDOW = 1 << 16;

    private static final byte KIND = 0x40;
    /** Windows that one search looks into; the next goes on behind them. */
    private static final int WINDOWS_A_SEARCH = 64;

    private final StateReader state;
    private final PartitionHead head;

    public KeyIndex(StateReader state, PartitionHead head) {
        this.state = state;
        this.head = head;
    }

    /** Must be called for every queue entry, since one without hashes may complete a window. */
    static void queued(QueueEntry entry, List<BatchIndex.Entry> hashes, PartitionState state, StateWriter out) {
        boolean packs = state.head.packsKeys();
        if (packs && PackedKeys.suits(entry.count(), hashes.size())) {
            PackedKeys.add(entry.baseOffset(), entry.endOffset(), hashes, state.overlay);
        } else {
            for (BatchIndex.Entry found : hashes) {
                out.put(key(found.hash(), entry.baseOffset() + found.slot()), new byte[0]);
            }
        }
        if (packs) {
            for (long window = entry.baseOffset() / WINDOW; window < entry.endOffset() / WINDOW; window++) {
                PackedKeys.seal(window, state.overlay);
            }
        }
    }

    /** Lets go of windows that lie below the log's start whole. */
    static void trim(long logStart, PartitionState state, StateWriter out) {
        out.deleteRange(window(0), window(logStart / WINDOW));
        if (state.head.packsKeys()) {
            PackedKeys.trim(logStart / WINDOW, state.overlay);
        }
    }

    public KeyHits find(long hash, long from, long to, int most) {
        List<Long> found = new ArrayList<>();
        long next = from;
        for (int i = 0; i < WINDOWS_A_SEARCH && next < to && found.size() < most; i++) {
            long start = next / WINDOW * WINDOW;
            long end = Math.min(to, start + WINDOW);
            int wanted = most - found.size();
            hits(hash, next, end, wanted).stream().limit(wanted).forEach(place -> found.add(start + place));
            next = found.size() < most ? end : found.get(found.size() - 1) + 1;
        }
        return new KeyHits(found, next);
    }

    /** Searches from the end of [from, to) towards its start. */
    public KeyHits findNewest(long hash, long from, long to, int most) {
        List<Long> found = new ArrayList<>();
        long end = to;
        for (int i = 0; i < WINDOWS_A_SEARCH && end > from && found.size() < most; i++) {
            long start = (end - 1) / WINDOW * WINDOW;
            long first = Math.max(from, start);
            BitSet hits = hits(hash, first, end, WINDOW);
            for (int at = hits.length() - 1; at >= 0 && found.size() < most; at = hits.previousSetBit(at - 1)) {
                found.add(start + at);
            }
            end = found.size() < most ? first : found.get(found.size() - 1);
        }
        return new KeyHits(found, end > from ? end : 0);
    }

    /** At least the first {@code wanted} hits in [from, to), which lies in one window; by their place in that window. */
    private BitSet hits(long hash, long from, long to, int wanted) {
        long window = from / WINDOW;
        BitSet hits = new BitSet();
        int[] rows = {0};
        state.scan(key(hash, from), key(hash, to - 1, (byte) 0), (key, value) -> {
            hits.set((int) (ByteBuffer.wrap(key).getLong(1 + 2 * Long.BYTES) % WINDOW));
            return ++rows[0] < wanted;
        });
        if (head.packsKeys()) {
            if (window < head.endOffset() / WINDOW) {
                PackedKeys.findInBucket(hash, window, state, hits);
            } else {
                PackedKeys.findInRuns(hash, from, state, hits);
            }
            hits.clear(0, (int) (from % WINDOW));
            hits.clear((int) (to - window * WINDOW), WINDOW);
        }
        return hits;
    }

    private static byte[] window(long number) {
        return ByteBuffer.allocate(1 + Long.BYTES).put(KIND).putLong(number).array();
    }

    private static byte[] key(long hash, long offset) {
        return ByteBuffer.allocate(1 + 3 * Long.BYTES)
                .put(KIND)
                .putLong(offset / WINDOW)
                .putLong(hash)
                .putLong(offset)
                .array();
    }

    /** The least key behind that of an offset. */
    private static byte[] key(long hash, long offset, byte last) {
        byte[] key = key(hash, offset);
        byte[] behind = java.util.Arrays.copyOf(key, key.length + 1);
        behind[key.length] = last;
        return behind;
    }
}
