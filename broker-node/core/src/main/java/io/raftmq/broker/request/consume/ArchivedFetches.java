package io.raftmq.broker.request.consume;

import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.replica.read.ArchiveReads;
import io.raftmq.broker.replica.runtime.LeaderContext;
import io.raftmq.broker.replica.runtime.Poll;
import io.raftmq.client.wire.proto.FetchRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Limits a fetch to the batches that it can read without the tier store. */
final class ArchivedFetches {
    private ArchivedFetches() {}

    /**
     * The readable batches from the first on. Null if there is none: then {@code retry} is attempted after the load, or its call
     * fails. An empty response would tell a lookup that its message does not exist.
     */
    static @Nullable List<QueueEntry> readable(
            List<QueueEntry> batches, FetchRequest request, LeaderContext leader, Poll retry) {
        ArchiveReads reads = leader.archiveReads();
        boolean sequential =
                request.getMaxBytes() != 1 && request.getDeadLettersOf().isEmpty();
        int count = sequential ? reads.readable(batches) : reads.readableHits(batches);
        if (count == batches.size()) {
            return batches;
        } else if (count > 0) {
            return batches.subList(0, count);
        }
        if (request.hasFence()) {
            reads.await(retry.call(), batches.get(0), () -> leader.attemptOrPark(retry));
        } else {
            reads.awaitLookup(retry.call(), batches.get(0), () -> leader.attemptOrPark(retry));
        }
        return null;
    }
}
