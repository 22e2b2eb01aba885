package io.raftmq.store.state;

import io.raftmq.store.GroupId;
import java.lang.reflect.Field;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.ReadTier;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/** Reads what a power cut would leave of a running store's state. */
public final class FlushedState {
    private FlushedState() {}

    public static byte @Nullable [] readLocal(StateStore store, GroupId group, byte kind) {
        try (ReadOptions flushedOnly = new ReadOptions().setReadTier(ReadTier.PERSISTED_TIER)) {
            RocksDB rocks = (RocksDB) read(read(store, "database"), "rocks");
            return rocks.get(flushedOnly, StateKeys.local(group, kind, 0));
        } catch (ReflectiveOperationException | RocksDBException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Object read(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }
}
