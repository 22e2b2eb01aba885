package io.raftmq.broker.partition.state;

import java.util.Arrays;

/**
 * For a table whose rows are deleted from the front. A search for its first row, as after an election, steps over each deleted one
 * until RocksDB has compacted them, but skips a deleted range. So the empty front is deleted again as a range now and then. That
 * changes no row, and replicas need not agree on when it happens.
 */
final class TombstoneCover {
    private static final int DELETIONS_PER_RANGE = 8_192;

    private final StateOverlay state;
    private final byte[] end;

    /** No row sorts before this key. */
    private byte[] front;

    private int deletions;

    TombstoneCover(StateOverlay state, byte[] start, byte[] end) {
        this.state = state;
        this.front = start;
        this.end = end;
    }

    void put(byte[] key, byte[] value) {
        state.put(key, value);
        if (Arrays.compareUnsigned(key, front) < 0) {
            front = key;
        }
    }

    void delete(byte[] key) {
        state.delete(key);
        deletions++;
    }

    /** Replay calls it at the end of each entry. */
    void flush() {
        if (deletions >= DELETIONS_PER_RANGE) {
            deletions = 0;
            byte[] from = front;
            front = end;
            state.scan(from, end, (key, value) -> {
                front = key;
                return false;
            });
            if (Arrays.compareUnsigned(from, front) < 0) {
                state.abandon(from, front);
            }
        }
    }
}
