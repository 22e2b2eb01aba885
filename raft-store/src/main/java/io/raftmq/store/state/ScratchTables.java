package io.raftmq.store.state;

import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import org.rocksdb.CompressionType;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/**
 * Sorted tables in a temporary directory, for offline tools whose data may exceed the heap. Nothing is durable. Failures are thrown as
 * {@link UncheckedIOException}. Not thread-safe.
 */
public final class ScratchTables implements AutoCloseable {
    private static final long WRITE_BUFFER_BYTES = 16 << 20;

    /** Each read after a range deletion sorts all those of the write buffer again. */
    private static final int MAX_RANGE_DELETIONS = 500;

    private final Path directory;
    private final Options options;
    private final WriteOptions unlogged;
    private final RocksDB rocks;
    private int tables;

    /** @param directory an empty directory, which the caller deletes afterwards */
    public ScratchTables(Path directory) {
        NativeLibrary.load();
        this.directory = directory;
        options = new Options()
                .setCreateIfMissing(true)
                .setWriteBufferSize(WRITE_BUFFER_BYTES)
                .setMemtableMaxRangeDeletions(MAX_RANGE_DELETIONS)
                .setMaxOpenFiles(128)
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setAvoidFlushDuringShutdown(true);
        unlogged = new WriteOptions().setDisableWAL(true);
        try {
            rocks = RocksDB.open(options, directory.toString());
        } catch (RocksDBException e) {
            throw failure(e);
        }
    }

    public Table newTable() {
        return new Table(ByteBuffer.allocate(Integer.BYTES).putInt(++tables).array());
    }

    private UncheckedIOException failure(RocksDBException e) {
        return new UncheckedIOException(
                new IOException("cannot use the temporary directory " + directory + ": " + e.getMessage(), e));
    }

    @Override
    public void close() {
        rocks.close();
        unlogged.close();
        options.close();
    }

    /** Writes are visible at once. Closing deletes the content. */
    public final class Table implements StateWriter, AutoCloseable {
        private final byte[] prefix;

        private Table(byte[] prefix) {
            this.prefix = prefix;
        }

        public StateReader reader() {
            return new PrefixReader(rocks, prefix, ScratchTables.this::failure);
        }

        @Override
        public void put(byte[] key, byte[] value) {
            write(db -> db.put(unlogged, StateKeys.join(prefix, key), value));
        }

        @Override
        public void delete(byte[] key) {
            write(db -> db.delete(unlogged, StateKeys.join(prefix, key)));
        }

        @Override
        public void deleteRange(byte[] from, byte[] to) {
            if (Arrays.compareUnsigned(from, to) < 0) {
                write(db -> db.deleteRange(unlogged, StateKeys.join(prefix, from), StateKeys.join(prefix, to)));
            }
        }

        @Override
        public void close() {
            write(db -> db.deleteRange(unlogged, prefix, StateKeys.successor(prefix)));
        }

        private void write(Database.Action action) {
            try {
                action.on(rocks);
            } catch (RocksDBException e) {
                throw failure(e);
            }
        }
    }
}
