package io.raftmq.broker.partition.state;

import io.raftmq.store.StateWriter;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Buffers writes, and passes on only the last one of each key, in key order, which is the cheapest order for RocksDB's memtable. For
 * rows that one entry changes repeatedly and that replay does not read.
 */
final class LastWrites implements StateWriter {
    private final StateWriter out;
    /** A null value is a deletion. */
    private final Map<byte[], byte @Nullable []> last = new TreeMap<>(Arrays::compareUnsigned);

    LastWrites(StateWriter out) {
        this.out = out;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        last.put(key, value);
    }

    @Override
    public void delete(byte[] key) {
        last.put(key, null);
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        flush();
        out.deleteRange(from, to);
    }

    void flush() {
        last.forEach((key, value) -> {
            if (value == null) {
                out.delete(key);
            } else {
                out.put(key, value);
            }
        });
        last.clear();
    }
}
