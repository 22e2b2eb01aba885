package io.raftmq.broker.request.consume;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.partition.decide.ReadableBatches;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.read.ArchiveReads;
import io.raftmq.client.wire.proto.Failure;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The archived batches that one attempt of a receive lacks. It starts their loads. Owned by the partition's loop. */
final class ReceiveLoads implements ReadableBatches {
    /**
     * Even a receive that does not wait gives a load this long. It counts from the start of the load, because consumers ask their
     * partitions in turn, and would otherwise be delayed in every round.
     */
    static final int GRACE_MS = 1_000;

    /** A load that takes this long is reported like one that has failed. */
    private static final int OUTAGE_MS = 5_000;

    /** Scattered retries would evict each other's ranges before they are leased. */
    private static final int MAX_RETRY_LOADS = 2;

    private final ArchiveReads archive;
    private int retryLoads;
    private boolean missing;
    private boolean recent;
    private @Nullable Failure damage;
    private @Nullable Failure outage;

    ReceiveLoads(ArchiveReads archive) {
        this.archive = archive;
    }

    @Override
    public boolean contains(QueueEntry batch, boolean retry) {
        if (retry && retryLoads >= MAX_RETRY_LOADS) {
            return archive.isLoaded(batch);
        }
        if (archive.isReadable(batch)) {
            return true;
        }
        missing = true;
        Failure failure = archive.failure(batch);
        if (failure != null && !failure.getArchiveUnavailable()) {
            damage = failure;
        } else if (retry) {
            retryLoads++;
        } else {
            long stalledMs = failure == null ? archive.stalledMs(batch) : OUTAGE_MS;
            recent |= stalledMs < GRACE_MS;
            if (stalledMs >= OUTAGE_MS) {
                outage = Objects.requireNonNullElseGet(failure, archive::unavailable);
            }
        }
        return false;
    }

    /** Includes the batch that a filter has to read next, which the receive's plan does not reach. */
    void addNextFiltered(List<QueueEntry> unfiltered, Filter filter) {
        unfiltered.stream()
                .filter(batch -> filter.mayMatch(batch.tagSummary()))
                .findFirst()
                .ifPresent(batch -> contains(batch, false));
    }

    boolean isMissingAny() {
        return missing;
    }

    boolean isWithinGrace() {
        return recent;
    }

    /** Names a missing or corrupt object. */
    @Nullable
    Failure damage() {
        return damage;
    }

    /** Why messages that await their first delivery cannot be read. A retry that comes late is no error. */
    @Nullable
    Failure outage() {
        return outage;
    }
}
