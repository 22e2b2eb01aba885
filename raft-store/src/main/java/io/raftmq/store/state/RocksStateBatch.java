package io.raftmq.store.state;

import io.raftmq.store.StateBatch;
import org.jspecify.annotations.Nullable;

/** Changes that wait for their commit. A few puts and deletions only join those that the state has gathered; anything more makes a write of them all. */
final class RocksStateBatch implements StateBatch {
    private final RocksGroupState state;
    private final Generation generation;
    private UnsortedPuts gathered;
    private @Nullable StateWrite write;
    private boolean closed;

    /** @param gathered a flush may write them meanwhile; to do so again changes nothing */
    RocksStateBatch(RocksGroupState state, Generation generation, UnsortedPuts gathered) {
        this.state = state;
        this.generation = generation;
        this.gathered = gathered;
    }

    @Override
    public void put(byte[] key, byte[] value) {
        checkOpen();
        Limits.check(key, value);
        if (write == null && gathered.hasRoomFor(key, value)) {
            gathered = gathered.with(key, value);
        } else {
            write().put(key, value);
        }
    }

    @Override
    public void delete(byte[] key) {
        checkOpen();
        if (write == null && gathered.hasRoomFor(key, null)) {
            gathered = gathered.with(key, null);
        } else {
            write().delete(key);
        }
    }

    @Override
    public void deleteRange(byte[] from, byte[] to) {
        write().deleteRange(from, to);
    }

    private StateWrite write() {
        checkOpen();
        if (write == null) {
            write = new StateWrite(generation, gathered.sorted());
        }
        return write;
    }

    @Override
    public void commit(long appliedIndex, long appliedTerm) {
        checkOpen();
        try {
            state.write(generation, write(), new Applied(appliedIndex, appliedTerm));
        } finally {
            close();
        }
    }

    @Override
    public boolean commitAtOnce(long appliedIndex, long appliedTerm) {
        checkOpen();
        boolean waits = false;
        try {
            Applied next = new Applied(appliedIndex, appliedTerm);
            if (write == null) {
                state.gather(generation, gathered, next);
            } else {
                waits = !state.writeAtOnce(generation, write, next);
            }
        } finally {
            if (!waits) {
                close();
            }
        }
        return !waits;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            if (write != null) {
                write.close();
            }
            state.batchClosed();
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IllegalStateException("the batch is already committed or closed");
        }
    }
}
