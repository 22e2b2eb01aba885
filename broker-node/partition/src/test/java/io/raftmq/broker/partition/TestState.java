package io.raftmq.broker.partition;

import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** A group's key-value state in memory. Like the real one, it shows a batch's changes only once that is committed. */
public final class TestState implements StateReader {
    private final TreeMap<byte[], byte[]> map = new TreeMap<>(Arrays::compareUnsigned);

    /** Each costs an iterator in RocksDB. */
    int seeks;

    /** Changes in order, applied by {@link #commit}. */
    public final class Batch implements StateWriter {
        private final List<Runnable> changes = new ArrayList<>();

        @Override
        public void put(byte[] key, byte[] value) {
            changes.add(() -> map.put(key, value));
        }

        @Override
        public void delete(byte[] key) {
            changes.add(() -> map.remove(key));
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            changes.add(() -> map.subMap(from, to).clear());
        }

        public void commit() {
            changes.forEach(Runnable::run);
        }
    }

    public Batch batch() {
        return new Batch();
    }

    public TestState copy() {
        TestState copy = new TestState();
        map.forEach((key, value) -> copy.map.put(key.clone(), value.clone()));
        return copy;
    }

    void put(byte[] key, byte[] value) {
        map.put(key, value);
    }

    /** Everything in it, for comparison. */
    public Map<String, String> dump() {
        HexFormat hex = HexFormat.of();
        return map.entrySet().stream()
                .collect(Collectors.toMap(
                        e -> hex.formatHex(e.getKey()), e -> hex.formatHex(e.getValue()), (a, b) -> b, TreeMap::new));
    }

    /** Much cheaper than comparing dumps. */
    boolean hasSameBytesAs(TestState other) {
        if (map.size() != other.map.size()) {
            return false;
        }
        var others = other.map.entrySet().iterator();
        for (Map.Entry<byte[], byte[]> entry : map.entrySet()) {
            Map.Entry<byte[], byte[]> expected = others.next();
            if (!Arrays.equals(entry.getKey(), expected.getKey())
                    || !Arrays.equals(entry.getValue(), expected.getValue())) {
                return false;
            }
        }
        return true;
    }

    int size() {
        return map.size();
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return map.get(key);
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
        seeks++;
        for (Map.Entry<byte[], byte[]> entry : map.subMap(from, to).entrySet()) {
            if (!visitor.visit(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    @Override
    public boolean floor(byte[] from, byte[] key, Visitor visitor) {
        seeks++;
        Map.Entry<byte[], byte[]> last = map.subMap(from, true, key, true).lastEntry();
        if (last == null) {
            return false;
        }
        visitor.visit(last.getKey(), last.getValue());
        return true;
    }
}
