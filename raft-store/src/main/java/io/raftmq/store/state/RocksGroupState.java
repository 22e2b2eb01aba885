package io.raftmq.store.state;

import io.raftmq.store.GroupId;
import io.raftmq.store.GroupState;
import io.raftmq.store.StateBatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** One group's state: the current generation of its key range, and how far it is applied, written to RocksDB, and flushed. */
public final class RocksGroupState implements GroupState {
    private final Database database;
    private final GroupId group;
    private final RangeReader reader;
    private final AtomicBoolean batchOpen = new AtomicBoolean();
    private volatile Generation generation;
    private volatile UnsortedPuts gathered;
    private volatile Applied applied;
    private volatile long flushedAppliedIndex;

    // Guarded by this, which is never held while RocksDB is waited for:
    private long writtenIndex;

    /** A write is under way that has the gathered puts in it. Written once more, they might come behind it and undo its changes. */
    private boolean writing;

    private boolean erased;

    RocksGroupState(Database database, GroupId group, int generation, Applied applied) {
        this.database = database;
        this.group = group;
        this.generation = new Generation(group, generation);
        this.applied = applied;
        this.flushedAppliedIndex = applied.index();
        this.reader = new RangeReader(database, () -> this.generation.prefix, null);
        this.gathered = new UnsortedPuts(new GatheredPuts(reader));
        this.writtenIndex = applied.index();
    }

    @Override
    public long appliedIndex() {
        return applied.index();
    }

    @Override
    public long appliedTerm() {
        return applied.term();
    }

    /** An index up to which the state is on disk for certain; it may be more. */
    public long flushedAppliedIndex() {
        return flushedAppliedIndex;
    }

    @Override
    public synchronized StateBatch newBatch() {
        if (!batchOpen.compareAndSet(false, true)) {
            throw new IllegalStateException(group + ": a state batch is already open");
        }
        return new RocksStateBatch(this, generation, gathered);
    }

    @Override
    public RocksStateSnapshot snapshot() {
        writeGathered();
        return RocksStateSnapshot.take(database, group, generation.number);
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return isEmpty() ? null : gathered.sorted().get(key);
    }

    @Override
    public void scan(byte[] from, byte[] to, Visitor visitor) {
        if (!isEmpty()) {
            gathered.sorted().scan(from, to, visitor);
        }
    }

    @Override
    public boolean floor(byte[] from, byte[] key, Visitor visitor) {
        return !isEmpty() && gathered.sorted().floor(from, key, visitor);
    }

    /** Nothing was ever applied: so RocksDB need not be asked, some twenty times for each partition of a new topic. */
    private boolean isEmpty() {
        return applied.index() == 0;
    }

    int generation() {
        return generation.number;
    }

    synchronized void gather(Generation of, UnsortedPuts puts, Applied next) {
        check(of, next);
        gathered = puts;
        applied = next;
    }

    void write(Generation of, StateWrite changes, Applied next) {
        synchronized (this) {
            check(of, next);
            writing = true;
        }
        try {
            database.write(changes.upTo(next));
            written(next);
        } finally {
            synchronized (this) {
                writing = false;
            }
        }
    }

    /** False, with nothing done, if it would wait. */
    synchronized boolean writeAtOnce(Generation of, StateWrite changes, Applied next) {
        check(of, next);
        return tryToWrite(changes, next);
    }

    /** Gives RocksDB the gathered puts, unless that would wait. Answers the index up to which it has the state. Any thread. */
    synchronized long writeGathered() {
        if (writtenIndex < applied.index() && !writing && !erased) {
            try (StateWrite changes = new StateWrite(generation, gathered.sorted())) {
                tryToWrite(changes, applied);
            }
        }
        return writtenIndex;
    }

    /** Hands what is gathered to RocksDB if that takes no waiting, and returns the applied index that RocksDB has. */
    public long writtenAppliedIndex() {
        return writeGathered();
    }

    /** Its keys are about to be deleted; a flush that has begun must not bring any back. */
    synchronized void erased() {
        erased = true;
    }

    private boolean tryToWrite(StateWrite changes, Applied next) {
        boolean done = database.writeAtOnce(changes.upTo(next));
        if (done) {
            written(next);
        }
        return done;
    }

    private synchronized void written(Applied upTo) {
        gathered = new UnsortedPuts(new GatheredPuts(reader));
        applied = upTo;
        writtenIndex = upTo.index();
    }

    private void check(Generation of, Applied next) {
        if (of != generation) {
            throw new IllegalStateException(group + ": the state was replaced while a batch was open");
        }
        if (next.index() <= applied.index()) {
            throw new IllegalArgumentException(
                    group + ": entry " + next.index() + " is already applied; the state is at " + applied.index());
        }
    }

    void batchClosed() {
        batchOpen.set(false);
    }

    void flushed(int ofGeneration, long upTo) {
        if (ofGeneration == generation.number && upTo > flushedAppliedIndex) {
            flushedAppliedIndex = upTo;
        }
    }

    synchronized void replaced(int byGeneration, Applied now) {
        generation = new Generation(group, byGeneration);
        written(now);
        flushedAppliedIndex = now.index();
    }
}
