package io.raftmq.store.state;

import io.raftmq.store.StateWriter;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/** One write of a group's state to RocksDB: the puts that were gathered, further changes, and how far the state is applied with them. */
final class StateWrite implements StateWriter, AutoCloseable {
    private final Generation generation;
    private final WriteBatch changes = new WriteBatch();

    StateWrite(Generation generation, GatheredPuts first) {
        this.generation = generation;
        first.writeTo(this);
    }

    @Override
    public void put(byte[] key, byte[] value) {
        add(batch -> batch.put(generation.key(key), value));
    }

    @Override
    public void delete(byte[] key) {
        add(batch -> batch.delete(generation.key(key)));
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        add(batch -> batch.deleteRange(generation.key(from), generation.key(to)));
    }

    /** Ready to be written. */
    WriteBatch upTo(Applied applied) {
        add(batch -> batch.put(generation.appliedKey, applied.encoded()));
        return changes;
    }

    @Override
    public void close() {
        changes.close();
    }

    private interface Change {
        void to(WriteBatch batch) throws RocksDBException;
    }

    private void add(Change change) {
        try {
            change.to(changes);
        } catch (RocksDBException e) {
            throw new StateException("a change could not be added to the batch", e);
        }
    }
}
