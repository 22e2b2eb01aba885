package io.raftmq.store.state;

import io.raftmq.store.Corruption;
import io.raftmq.store.Directories;
import io.raftmq.store.FaultHandler;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.BlockBasedTableConfig;
import org.rocksdb.BloomFilter;
import org.rocksdb.Cache;
import org.rocksdb.CompressionType;
import org.rocksdb.FlushOptions;
import org.rocksdb.IndexType;
import org.rocksdb.InfoLogLevel;
import org.rocksdb.LRUCache;
import org.rocksdb.Options;
import org.rocksdb.Range;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;
import org.rocksdb.Status;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * RocksDB itself: opened with bounded memory and no write-ahead log, and gated so that nothing touches native memory
 * after the close. Every failure of RocksDB goes to the {@link FaultHandler}: what it answers after one is not to be
 * believed.
 */
final class Database implements AutoCloseable {
    /** Memtables that share the write buffer: one being filled, the others on their way to disk. */
    private static final int MEMTABLES = 4;

    /** The share of a memtable that its Bloom filter takes: about 10 bits for each row of 64 bytes. */
    private static final double MEMTABLE_FILTER_RATIO = 0.02;

    /** Filters and indexes keep up to this share of the cache when data blocks compete: each new key reads them on an event loop. */
    private static final double FILTER_CACHE_RATIO = 0.8;

    private static final int OPEN_FILES = 512;

    /** Every flush appends to the manifest, and a start reads all of it. RocksDB's default is 1 GiB; it raises this for many files. */
    private static final long MANIFEST_BYTES = 4 << 20;

    private final ReentrantReadWriteLock gate = new ReentrantReadWriteLock();
    private final WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
    private final WriteOptions atOnce = new WriteOptions().setDisableWAL(true).setNoSlowdown(true);
    private final FlushOptions waiting =
            new FlushOptions().setWaitForFlush(true).setAllowWriteStall(true);
    private final FaultHandler faults;
    private final Room room;
    private final RocksDB rocks;
    private final List<AutoCloseable> natives;
    private boolean closed;

    private Database(RocksDB rocks, List<AutoCloseable> natives, FaultHandler faults, Room room) {
        this.rocks = rocks;
        this.natives = natives;
        this.faults = faults;
        this.room = room;
    }

    static Database open(StateOptions options, FaultHandler faults, Room room, Runnable beforeFlush) {
        NativeLibrary.load();
        Cache cache = new LRUCache(options.cacheBytes(), -1, false, FILTER_CACHE_RATIO);
        BloomFilter filter = new BloomFilter(10);
        BackgroundWork work = new BackgroundWork(faults, room, beforeFlush);
        Options rocksOptions = new Options()
                .setCreateIfMissing(true)
                // A file that is being written would take its greatest size, for which messages might be deleted.
                .setAllowFAllocate(false)
                .setWriteBufferSize(options.writeBufferBytes() / MEMTABLES)
                .setMaxWriteBufferNumber(MEMTABLES)
                // Lookups of new claim and dedupe keys miss, and would search each memtable's skip list.
                .setMemtableWholeKeyFiltering(true)
                .setMemtablePrefixBloomSizeRatio(MEMTABLE_FILTER_RATIO)
                .setMaxOpenFiles(OPEN_FILES)
                .setMaxBackgroundJobs(options.jobs())
                .setCompressionType(CompressionType.LZ4_COMPRESSION)
                .setInfoLogLevel(InfoLogLevel.WARN_LEVEL)
                .setKeepLogFileNum(2)
                .setMaxManifestFileSize(MANIFEST_BYTES)
                .setStatsDumpPeriodSec(0)
                .setListeners(List.of(work))
                .setTableFormatConfig(new BlockBasedTableConfig()
                        .setBlockCache(cache)
                        .setFilterPolicy(filter)
                        // A large file's whole filter exceeds a shard of the cache, and every lookup would read it
                        // again.
                        .setIndexType(IndexType.kTwoLevelIndexSearch)
                        .setPartitionFilters(true)
                        .setPinTopLevelIndexAndFilter(true)
                        .setCacheIndexAndFilterBlocks(true)
                        .setCacheIndexAndFilterBlocksWithHighPriority(true)
                        .setPinL0FilterAndIndexBlocksInCache(true));
        try {
            Directories.createDurably(options.directory());
            ManifestCheck.check(options.directory());
            RocksDB rocks = RocksDB.open(rocksOptions, options.directory().toString());
            return new Database(rocks, List.of(rocksOptions, work, filter, cache), faults, room);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot create or read the state directory " + options.directory(), e);
        } catch (RocksDBException e) {
            throw new StateException("cannot open the state in " + options.directory() + ": " + explain(e), e);
        }
    }

    private static String explain(RocksDBException failure) {
        String text = String.valueOf(failure.getMessage());
        boolean locked = text.contains("While lock file") || text.contains("lock hold by current process");
        return locked ? "is another process using it? " + text : text + corruptionAdvice(failure.getStatus());
    }

    /** To be appended to a message; empty unless RocksDB found corruption. */
    static String corruptionAdvice(@Nullable Status status) {
        return status != null && status.getCode() == Status.Code.Corruption
                ? ". RocksDB's files are corrupt. " + Corruption.ADVICE
                : "";
    }

    /** One use of RocksDB that may fail. */
    interface Use<T extends @Nullable Object> {
        T with(RocksDB rocks) throws RocksDBException;
    }

    /** RocksDB refused, with nothing done, since the disk is full. */
    private static final class NoRoom extends Exception {
        private static final long serialVersionUID = 1L;

        NoRoom(RocksDBException cause) {
            super(cause);
        }
    }

    /** Runs {@code use} while the database is open; while the disk has no room for it, again and again. */
    <T extends @Nullable Object> T use(String what, Use<T> use) {
        while (true) {
            try {
                return useOnce(what, use);
            } catch (NoRoom full) {
                room.missed();
                room.await(what);
            }
        }
    }

    private <T extends @Nullable Object> T useOnce(String what, Use<T> use) throws NoRoom {
        gate.readLock().lock();
        try {
            if (closed) {
                throw new StateException("the state is closed: cannot " + what);
            }
            return use.with(rocks);
        } catch (RocksDBException e) {
            if (e.getStatus() != null && Room.isMissing(e.getStatus())) {
                throw new NoRoom(e);
            }
            faults.fatal(what + " in RocksDB" + corruptionAdvice(e.getStatus()), e);
            throw new StateException("RocksDB failed to " + what, e);
        } finally {
            gate.readLock().unlock();
        }
    }

    /** A {@link Use} that answers nothing. */
    interface Action {
        void on(RocksDB rocks) throws RocksDBException;
    }

    /** As {@link #use}, without an answer. */
    void run(String what, Action action) {
        use(what, db -> {
            action.on(db);
            return Boolean.TRUE;
        });
    }

    /** As {@link #use}, for clean-ups that a closed database has made needless. */
    void runIfOpen(Consumer<RocksDB> action) {
        gate.readLock().lock();
        try {
            if (!closed) {
                action.accept(rocks);
            }
        } finally {
            gate.readLock().unlock();
        }
    }

    byte @Nullable [] get(byte[] key) {
        return this.<byte @Nullable []>use("read the state", db -> db.get(key));
    }

    void write(WriteBatch batch) {
        run("write the state", db -> db.write(unlogged, batch));
    }

    /** As {@link #write}, but answers false, with nothing written, where that would wait. */
    boolean writeAtOnce(WriteBatch batch) {
        try {
            return useOnce("write the state", db -> {
                try {
                    db.write(atOnce, batch);
                    return true;
                } catch (RocksDBException e) {
                    if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                        return false;
                    }
                    throw e;
                }
            });
        } catch (NoRoom full) {
            room.missed();
            return false;
        }
    }

    /** Whether the disk has room for a flush. */
    boolean hasRoom() {
        return use("check for free space", db -> room.takes(db.getLongProperty("rocksdb.cur-size-all-mem-tables")));
    }

    /** Whether everything that was written before is on disk now; not if the disk has no room for it. */
    boolean flush() {
        try {
            return useOnce("flush the state", db -> {
                if (!room.takes(db.getLongProperty("rocksdb.cur-size-all-mem-tables"))) {
                    return false;
                }
                db.flush(waiting);
                return true;
            });
        } catch (NoRoom full) {
            room.missed();
            return false;
        }
    }

    /** An estimate for the keys in [from, to), including what is yet to be flushed. */
    long bytesBetween(byte[] from, byte[] to) {
        try (Slice start = new Slice(from);
                Slice end = new Slice(to)) {
            return use(
                    "measure the state",
                    db -> db.getApproximateSizes(
                                    List.of(new Range(start, end)),
                                    SizeApproximationFlag.INCLUDE_FILES,
                                    SizeApproximationFlag.INCLUDE_MEMTABLES)[0]);
        }
    }

    long diskBytes() {
        return use("measure the state", db -> db.getLongProperty("rocksdb.total-sst-files-size"));
    }

    @Override
    public void close() {
        gate.writeLock().lock();
        try {
            if (closed) {
                return;
            }
            closed = true;
            rocks.closeE();
            for (AutoCloseable each : natives) {
                each.close();
            }
            unlogged.close();
            atOnce.close();
            waiting.close();
        } catch (Exception e) {
            throw new StateException("closing the state failed", e);
        } finally {
            gate.writeLock().unlock();
        }
    }
}
