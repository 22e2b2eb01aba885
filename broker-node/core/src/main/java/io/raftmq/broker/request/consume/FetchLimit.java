package io.raftmq.broker.request.consume;

import io.raftmq.broker.filter.Selection;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.read.Sifted;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.client.wire.proto.Failure;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How far a fetch may go. A group that reads by offset cannot come back for a message, so the fetch ends before the first one that
 * only another member wants. Owned by the partition's loop.
 */
final class FetchLimit {
    private final PartitionRuntime partition;
    private Selection selection = Selection.ALL;
    /** No message below it stops the fetch. */
    private long clearTo;

    private boolean stopped;
    private boolean checking;
    private @Nullable Failure failure;

    FetchLimit(PartitionRuntime partition) {
        this.partition = partition;
    }

    void apply(Selection current) {
        if (!checking && !current.equals(selection)) {
            selection = current;
            clearTo = 0;
            stopped = false;
        }
    }

    @Nullable
    Failure failure() {
        return failure;
    }

    boolean stopsAt(long position) {
        return stopped && position >= clearTo;
    }

    /** The part of a stretch that may be read now. If it has to be checked first, that is none, and the polls are tried again afterwards. */
    List<QueueEntry> cut(List<QueueEntry> stretch, long position, LeaderContext leader) {
        if (selection.awaited().isEmpty()) {
            return stretch;
        }
        if (position < clearTo) {
            return stretch.stream()
                    .filter(entry -> entry.baseOffset() < clearTo)
                    .map(entry -> entry.firstOnly((int) Math.min(entry.count(), clearTo - entry.baseOffset())))
                    .toList();
        }
        if (!stopped && !checking) {
            checking = true;
            leader.sift(
                    stretch,
                    selection.stops(),
                    sifted -> partition.whileLeading(now -> {
                        checked(stretch, position, sifted);
                        now.retryPolls();
                    }));
        }
        return List.of();
    }

    private void checked(List<QueueEntry> stretch, long position, Sifted sifted) {
        checking = false;
        failure = sifted.failure();
        for (int i = 0; i < sifted.passing().size() && !stopped; i++) {
            QueueEntry entry = stretch.get(i);
            int slot = sifted.passing().get(i).nextSetBit((int) Math.max(0, position - entry.baseOffset()));
            stopped = slot >= 0;
            clearTo = stopped ? entry.baseOffset() + slot : entry.endOffset();
        }
    }
}
