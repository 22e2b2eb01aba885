package io.raftmq.broker.replica.read;

import io.raftmq.broker.metrics.DamagedObjects;
import io.raftmq.broker.partition.PartitionMachine;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.tier.EntryContents;
import io.raftmq.broker.partition.model.tier.EntryRange;
import io.raftmq.broker.replica.archive.ArchivedChunk;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Names the messages of a damaged object in read errors, the log and the node's report. Owned by the partition's loop. */
public final class DamageReports {
    private static final Logger LOG = LoggerFactory.getLogger(DamageReports.class);

    private final PartitionMachine machine;
    private final DamagedObjects damaged;
    private final Supplier<String> partition;

    // A receive meets the same damage once for each due retry.
    private @Nullable EntryRange lastEntries;
    private EntryContents lastContents = new EntryContents(0, 0, false);

    public DamageReports(PartitionMachine machine, DamagedObjects damaged, Supplier<String> partition) {
        this.machine = machine;
        this.damaged = damaged;
        this.partition = partition;
    }

    Failure describe(Failure failure, ArchivedChunk chunk, EntryRange entries) {
        if (!entries.equals(lastEntries) || lastContents.firstOffset() < machine.logStartOffset()) {
            lastEntries = entries;
            lastContents = machine.archive().contents(entries);
        }
        String contents = lastContents.describe(partition.get());
        String message = "cannot read " + contents + ": " + failure.getMessage();
        if (damaged.describe(chunk.key(), contents)) {
            LOG.error("group {}: {}", chunk.group(), message);
        }
        return failure.toBuilder()
                .setMessage(message)
                .setDamageStart(lastContents.firstOffset())
                .setDamageEnd(lastContents.endOffset())
                .build();
    }

    /** A timed or transactional message gets its offset after the entry that holds it, and a carried one before. The offsets between are intact. */
    static Failure including(QueueEntry batch, Failure failure) {
        return failure.getCode() == ErrorCode.DAMAGED_DATA.id()
                        && (failure.getDamageEnd() < batch.endOffset() || failure.getDamageStart() > batch.baseOffset())
                ? failure.toBuilder()
                        .setDamageStart(batch.baseOffset())
                        .setDamageEnd(batch.endOffset())
                        .build()
                : failure;
    }
}
