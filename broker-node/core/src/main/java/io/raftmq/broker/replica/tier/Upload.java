package io.raftmq.broker.replica.tier;

import io.raftmq.broker.partition.model.tier.Chunk;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The progress of one chunk: written by a thread of the {@link UploadPool}, read by the partition's loop. */
final class Upload {
    /**
     * @param full whether it ended at a limit, before the last applied entry
     * @param lost the indexes of its entries that were given up
     */
    record Extent(long lastIndex, int size, boolean full, List<Long> lost) {}

    final PartitionRuntime partition;
    final long firstIndex;
    final Runnable progressed;

    /** Set once the entries have been read. */
    volatile @Nullable Extent extent;

    /** Set once the store has the object. */
    volatile @Nullable Chunk stored;

    /** Set by the pool after a failure, or by the partition if it no longer wants the chunk. */
    volatile boolean abandoned;

    Upload(PartitionRuntime partition, long firstIndex, Runnable progressed) {
        this.partition = partition;
        this.firstIndex = firstIndex;
        this.progressed = progressed;
    }

    boolean isWanted() {
        return !abandoned && partition.status().leads();
    }
}
