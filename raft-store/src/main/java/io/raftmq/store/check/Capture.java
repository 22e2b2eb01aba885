package io.raftmq.store.check;

import io.raftmq.store.state.RocksStateSnapshot;
import io.raftmq.store.state.StateException;
import io.raftmq.store.state.StateHash;
import io.raftmq.store.state.StateHasher;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One replica's part in one check: a snapshot of its state, and then the hash of it. Thread-safe; its lock covers no I/O. */
final class Capture implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Capture.class);

    final long check;
    final CheckedReplica replica;

    /** When the leader last sent a request. */
    volatile long heardNanos = System.nanoTime();

    private final HashWorker worker;
    private volatile long hashedBytes;
    private @Nullable RocksStateSnapshot snapshot;
    private boolean atEmptyEntry;
    private boolean hashing;
    private @Nullable StateHash hash;
    private boolean closed;

    Capture(long check, CheckedReplica replica, HashWorker worker) {
        this.check = check;
        this.replica = replica;
        this.worker = worker;
    }

    /** Takes a snapshot now, and another at each empty entry. */
    void begin() {
        take(false);
        synchronized (this) {
            if (!closed) {
                replica.atEmptyEntries(() -> take(true));
            }
        }
    }

    /** The applied index of the snapshot, if it was taken at an empty entry. */
    synchronized OptionalLong indexAtEmptyEntry() {
        return atEmptyEntry && snapshot != null ? OptionalLong.of(snapshot.appliedIndex()) : OptionalLong.empty();
    }

    /** Starts to hash if the snapshot has that applied index; from then on it is not replaced. */
    synchronized void hashAt(long index) {
        if (!closed && !hashing && snapshot != null && snapshot.appliedIndex() == index) {
            hashing = true;
            var unused = worker.hash(new StateHasher(snapshot), bytes -> hashedBytes = bytes)
                    .whenComplete(this::hashed);
        }
    }

    synchronized CheckReply reply() {
        return closed || snapshot == null || !replica.inAction()
                ? CheckReply.ABSENT
                : new CheckReply(snapshot.appliedIndex(), hashedBytes, hash);
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            replica.atEmptyEntries(null);
            if (snapshot != null) {
                snapshot.close();
            }
        }
    }

    /** May run on the partition's event loop. */
    private void take(boolean isAtEmptyEntry) {
        try {
            RocksStateSnapshot unused = keep(replica.stateSnapshot(), isAtEmptyEntry);
            if (unused != null) {
                unused.close();
            }
        } catch (StateException e) {
            failed(e);
        }
    }

    /** Returns the snapshot that is no longer needed. */
    private synchronized @Nullable RocksStateSnapshot keep(RocksStateSnapshot taken, boolean isAtEmptyEntry) {
        if (closed || hashing) {
            return taken;
        }
        RocksStateSnapshot before = snapshot;
        snapshot = taken;
        atEmptyEntry = isAtEmptyEntry;
        return before;
    }

    private synchronized void hashed(@Nullable StateHash result, @Nullable Throwable failure) {
        if (failure != null) {
            failed(failure);
        } else if (snapshot != null) {
            hash = result;
            snapshot.close();
        }
    }

    private synchronized void failed(Throwable failure) {
        if (!closed && replica.inAction()) {
            LOG.error("{}: the state check cannot read this replica's state; check the disk", replica.id(), failure);
        }
        close();
    }
}
