package io.raftmq.store.commitlog.write;

import io.raftmq.store.Durations;
import java.util.concurrent.atomic.LongAdder;

/** What the log has done since it was opened, and the number of its next batch. Counted by the writer, read by any. */
public final class LogCounters {
    private final LongAdder records = new LongAdder();
    private final LongAdder bytes = new LongAdder();
    private final LongAdder syncs = new LongAdder();
    private final LongAdder relocated = new LongAdder();
    private final Durations writes = new Durations();
    private long nextBatch;

    public LogCounters(long nextBatch) {
        this.nextBatch = nextBatch;
    }

    /** Used by whoever holds the {@link WriteCombiner}. */
    long nextBatch() {
        return nextBatch++;
    }

    void appended(LogRequest request) {
        records.add(request.entries());
        bytes.add(request.bytes());
    }

    void synced() {
        syncs.increment();
    }

    /** How long each write took, with the sync if one was asked for. */
    public Durations writes() {
        return writes;
    }

    void relocated(int entries) {
        relocated.add(entries);
    }

    public long records() {
        return records.sum();
    }

    public long bytes() {
        return bytes.sum();
    }

    public long syncs() {
        return syncs.sum();
    }

    public long relocated() {
        return relocated.sum();
    }
}
