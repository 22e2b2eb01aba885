package io.raftmq.broker.tool.dump;

import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.RecordBatch;
import io.raftmq.store.commitlog.OfflineLog;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Reads a partition's batches from the log, and keeps the last entry and batch. */
public final class Batches {
    private final LongFunction<OfflineLog.@Nullable Entry> log;
    private long index = -1;
    private OfflineLog.@Nullable Entry entry;
    private int position = -1;
    private @Nullable RecordBatch batch;

    public Batches(LongFunction<OfflineLog.@Nullable Entry> log) {
        this.log = log;
    }

    /** Null if it is missing or corrupt. A batch has a checksum of its own, so it may be intact in a corrupt entry. */
    @Nullable
    RecordBatch read(long raftIndex, int at, int length) {
        if (raftIndex != index) {
            index = raftIndex;
            entry = log.apply(raftIndex);
            position = -1;
        }
        if (at != position) {
            position = at;
            try {
                batch = entry == null || length > entry.payload().limit() - at
                        ? null
                        : RecordBatch.read(entry.payload().slice(at, length));
            } catch (MalformedException corrupt) {
                batch = null;
            }
        }
        return batch;
    }

    public @Nullable MessageRecord message(long raftIndex, int at, int length, int slot) {
        RecordBatch found = read(raftIndex, at, length);
        return found == null || slot >= found.messages().size()
                ? null
                : found.messages().get(slot);
    }
}
