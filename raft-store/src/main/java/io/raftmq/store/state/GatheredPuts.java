package io.raftmq.store.state;

import io.raftmq.store.StateReader;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group's state as RocksDB has it, and the last puts, which it has not been given yet. Most entries put the same few keys again, and
 * one new one; gathered, they cost one write, and each key once. Immutable, and cheap to add to rather than to search: the
 * puts are few, and seldom read.
 */
final class GatheredPuts implements StateReader {
    /** Of the heap, for each group: the puts of some twenty entries. */
    private static final int MOST_BYTES = 8 << 10;

    /** What a put takes of the heap beside its key and value, roughly. */
    private static final int BYTES_A_PUT = 64;

    @SuppressWarnings("ArrayRecordComponent") // never compared, and never handed out
    private record Put(byte[] key, byte[] value, @Nullable Put older) {}

    private final StateReader written;
    private final @Nullable Put newest;
    private final int bytes;

    /** None yet. */
    GatheredPuts(StateReader written) {
        this(written, null, 0);
    }

    private GatheredPuts(StateReader written, @Nullable Put newest, int bytes) {
        this.written = written;
        this.newest = newest;
        this.bytes = bytes;
    }

    boolean hasRoomFor(byte[] key, byte[] value) {
        return bytesWith(key, value) <= MOST_BYTES;
    }

    GatheredPuts with(byte[] key, byte[] value) {
        return new GatheredPuts(written, new Put(key.clone(), value.clone(), newest), bytesWith(key, value));
    }

    private int bytesWith(byte[] key, byte[] value) {
        return bytes + BYTES_A_PUT + key.length + value.length;
    }

    /** Each key that was put, in order, with its last value. */
    void forEach(BiConsumer<byte[], byte[]> taker) {
        lastValues(key -> true).forEach(taker);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        for (Put put = newest; put != null; put = put.older) {
            if (Arrays.equals(put.key, key)) {
                return put.value.clone();
            }
        }
        return written.get(key);
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
        NavigableMap<byte[], byte[]> ahead = lastValues(key -> !isBelow(key, from) && isBelow(key, to));
        if (ahead.isEmpty()) {
            written.scan(from, to, visitor);
            return;
        }
        written.scan(from, to, (key, value) -> {
            ahead.putIfAbsent(key, value);
            return visitUpTo(key, ahead, visitor);
        });
        visitUpTo(to, ahead, visitor);
    }

    /** Takes out what it visits, and everything once the visitor has had enough; answers whether to go on. */
    private static boolean visitUpTo(byte[] last, NavigableMap<byte[], byte[]> ahead, Visitor visitor) {
        for (int left = ahead.headMap(last, true).size(); left > 0; left--) {
            Map.Entry<byte[], byte[]> next = ahead.pollFirstEntry();
            if (!visitor.visit(next.getKey(), next.getValue())) {
                ahead.clear();
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean floor(byte[] from, byte[] upTo, Visitor visitor) {
        NavigableMap<byte[], byte[]> found = lastValues(key -> !isBelow(key, from) && !isBelow(upTo, key));
        written.floor(from, upTo, (key, value) -> {
            found.putIfAbsent(key, value);
            return false;
        });
        Map.Entry<byte[], byte[]> greatest = found.lastEntry();
        if (greatest != null) {
            visitor.visit(greatest.getKey(), greatest.getValue());
        }
        return greatest != null;
    }

    /** Copies, which may be given away. */
    private NavigableMap<byte[], byte[]> lastValues(Predicate<byte[]> wanted) {
        NavigableMap<byte[], byte[]> values = new TreeMap<>(Arrays::compareUnsigned);
        for (Put put = newest; put != null; put = put.older) {
            if (wanted.test(put.key) && !values.containsKey(put.key)) {
                values.put(put.key.clone(), put.value.clone());
            }
        }
        return values;
    }

    private static boolean isBelow(byte[] key, byte[] other) {
        return Arrays.compareUnsigned(key, other) < 0;
    }
}
