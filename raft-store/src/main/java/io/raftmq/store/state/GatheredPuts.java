package io.raftmq.store.state;

import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.util.Arrays;
import java.util.Collection;
import org.jspecify.annotations.Nullable;

/**
 * A group's state as RocksDB has it, and the latest puts and deletions, which it has not been given yet. Most entries change the same few
 * keys again, and add one or two; gathered, they cost one write, and each key once. Immutable.
 */
final class GatheredPuts implements StateReader {
    /** What a put takes of the heap beside its key and value, roughly. */
    private static final int BYTES_A_PUT = 64;

    /** @param value null for a deletion */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and never handed out
    record Put(byte[] key, byte @Nullable [] value) {
        int bytes() {
            return sizeOf(key, value);
        }

        /** Returns whether the visitor wants more. */
        boolean showTo(Visitor visitor) {
            return value == null || visitor.visit(key.clone(), value.clone());
        }
    }

    private final RangeReader written;
    /** One for each key, in key order. */
    private final Put[] puts;

    private final int bytes;

    /** None yet. */
    GatheredPuts(RangeReader written) {
        this(written, new Put[0], 0);
    }

    private GatheredPuts(RangeReader written, Put[] puts, int bytes) {
        this.written = written;
        this.puts = puts;
        this.bytes = bytes;
    }

    int bytes() {
        return bytes;
    }

    /** @param changes oldest first */
    GatheredPuts with(Collection<Put> changes) {
        Put[] merged = Arrays.copyOf(puts, puts.length + changes.size());
        int count = puts.length;
        int total = bytes;
        for (Put put : changes) {
            int at = search(merged, count, put.key);
            if (at >= 0) {
                total -= merged[at].bytes();
            } else {
                at = ~at;
                System.arraycopy(merged, at, merged, at + 1, count - at);
                count++;
            }
            merged[at] = put;
            total += put.bytes();
        }
        return new GatheredPuts(written, Arrays.copyOf(merged, count), total);
    }

    static int sizeOf(byte[] key, byte @Nullable [] value) {
        return BYTES_A_PUT + key.length + (value == null ? 0 : value.length);
    }

    /** In key order. The writer must not change the arrays. */
    void writeTo(StateWriter out) {
        for (Put put : puts) {
            if (put.value == null) {
                out.delete(put.key);
            } else {
                out.put(put.key, put.value);
            }
        }
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        int at = search(key);
        if (at < 0) {
            return written.get(key);
        }
        byte[] value = puts[at].value;
        return value == null ? null : value.clone();
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
        Merge merge = new Merge(ceiling(from), ceiling(to), visitor);
        written.scan(from, to, merge);
        merge.showBelow(to);
    }

    /** Merges a range of the puts into a scan of RocksDB. */
    private final class Merge implements Visitor {
        private final int end;
        private final Visitor visitor;
        private int next;
        private boolean wantsMore = true;

        Merge(int first, int end, Visitor visitor) {
            this.next = first;
            this.end = end;
            this.visitor = visitor;
        }

        @Override
        public boolean visit(byte[] key, byte[] value) {
            showBelow(key);
            if (wantsMore) {
                boolean replaced = next < end && Arrays.equals(puts[next].key, key);
                wantsMore = replaced ? puts[next++].showTo(visitor) : visitor.visit(key, value);
            }
            return wantsMore;
        }

        void showBelow(byte[] key) {
            while (wantsMore && next < end && Arrays.compareUnsigned(puts[next].key, key) < 0) {
                wantsMore = puts[next++].showTo(visitor);
            }
        }
    }

    @Override
    public boolean floor(byte[] from, byte[] upTo, Visitor visitor) {
        Put own = greatestPut(from, upTo);
        if (written.floor(own == null ? from : own.key, upTo, key -> search(key) < 0, visitor)) {
            return true;
        }
        if (own != null) {
            own.showTo(visitor);
        }
        return own != null;
    }

    private @Nullable Put greatestPut(byte[] from, byte[] upTo) {
        int first = ceiling(from);
        int found = search(upTo);
        for (int at = found >= 0 ? found : ~found - 1; at >= first; at--) {
            if (puts[at].value != null) {
                return puts[at];
            }
        }
        return null;
    }

    private int ceiling(byte[] key) {
        int at = search(key);
        return at >= 0 ? at : ~at;
    }

    /** The key's position, or the complement of its insertion point. */
    private int search(byte[] key) {
        return search(puts, puts.length, key);
    }

    private static int search(Put[] puts, int count, byte[] key) {
        int low = 0;
        int high = count;
        while (low < high) {
            int middle = (low + high) >>> 1;
            int order = Arrays.compareUnsigned(puts[middle].key, key);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return ~low;
    }
}
