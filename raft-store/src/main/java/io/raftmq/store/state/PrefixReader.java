package io.raftmq.store.state;

import io.raftmq.store.StateReader;
import java.util.Arrays;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/** Reads the keys with one prefix, for offline tools. Unlike in {@link RangeReader}, a failure is not fatal. */
final class PrefixReader implements StateReader {
    private final RocksDB rocks;
    private final byte[] prefix;
    private final Function<RocksDBException, RuntimeException> failure;

    PrefixReader(RocksDB rocks, byte[] prefix, Function<RocksDBException, RuntimeException> failure) {
        this.rocks = rocks;
        this.prefix = prefix;
        this.failure = failure;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        try {
            return rocks.get(StateKeys.join(prefix, key));
        } catch (RocksDBException e) {
            throw failure.apply(e);
        }
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
        if (Arrays.compareUnsigned(from, to) < 0) {
            scanUpTo(from, StateKeys.join(prefix, to), visitor);
        }
    }

    void scanAll(Visitor visitor) {
        scanUpTo(new byte[0], StateKeys.successor(prefix), visitor);
    }

    private void scanUpTo(byte[] from, byte[] end, Visitor visitor) {
        try (Slice upper = new Slice(end);
                ReadOptions options = new ReadOptions().setIterateUpperBound(upper);
                RocksIterator rows = rocks.newIterator(options)) {
            rows.seek(StateKeys.join(prefix, from));
            while (rows.isValid() && visit(rows, visitor)) {
                rows.next();
            }
            rows.status();
        } catch (RocksDBException e) {
            throw failure.apply(e);
        }
    }

    @Override
    public boolean floor(byte[] from, byte[] key, Visitor visitor) {
        if (Arrays.compareUnsigned(from, key) > 0) {
            return false;
        }
        try (Slice lower = new Slice(StateKeys.join(prefix, from));
                ReadOptions options = new ReadOptions().setIterateLowerBound(lower);
                RocksIterator rows = rocks.newIterator(options)) {
            rows.seekForPrev(StateKeys.join(prefix, key));
            rows.status();
            if (rows.isValid()) {
                visit(rows, visitor);
            }
            return rows.isValid();
        } catch (RocksDBException e) {
            throw failure.apply(e);
        }
    }

    private boolean visit(RocksIterator row, Visitor visitor) {
        byte[] key = row.key();
        return visitor.visit(Arrays.copyOfRange(key, prefix.length, key.length), row.value());
    }
}
