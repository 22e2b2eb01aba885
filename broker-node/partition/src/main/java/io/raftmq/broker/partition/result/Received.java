package io.raftmq.broker.partition.result;

import io.raftmq.broker.partition.model.QueueEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * What a receive leased.
 *
 * @param batches the batches to send, by offset, each once
 * @param leases the runs leased
 * @param expired messages that were not delivered since their time to live was over
 * @param onOffer there is something to lease or to filter out, and it was left where it is since the request only watches
 * @param suspects offsets of the leased messages that are to be processed alone; see {@code Suspects}
 * @param liteTopics subscribed lite topics, among them those of all leased messages
 */
public record Received(
        List<QueueEntry> batches,
        List<LeasedRun> leases,
        long expired,
        boolean onOffer,
        List<Long> suspects,
        List<String> liteTopics) {
    public static final Received NOTHING = new Received(List.of(), List.of(), 0);
    public static final Received ON_OFFER = new Received(List.of(), List.of(), 0, true);

    public Received {
        batches = List.copyOf(batches);
        leases = List.copyOf(leases);
        suspects = List.copyOf(suspects);
        liteTopics = List.copyOf(liteTopics);
    }

    public Received(
            List<QueueEntry> batches, List<LeasedRun> leases, long expired, boolean onOffer, List<Long> suspects) {
        this(batches, leases, expired, onOffer, suspects, List.of());
    }

    public Received(List<QueueEntry> batches, List<LeasedRun> leases, long expired, boolean onOffer) {
        this(batches, leases, expired, onOffer, List.of());
    }

    Received(List<QueueEntry> batches, List<LeasedRun> leases, long expired) {
        this(batches, leases, expired, false);
    }

    /**
     * Whether nothing is to be had now: park the request until a message is stored ({@link io.raftmq.broker.partition.PartitionMachine#endOffset()} rises),
     * {@link io.raftmq.broker.partition.decide.PartitionLeader#nextVisibleAt} comes, or its wait is over.
     */
    public boolean isInVain() {
        return leases.isEmpty() && !onOffer;
    }

    /** Neighbouring messages leased together; the fields are those of the wire's Lease. */
    public record LeasedRun(long firstOffset, int count, int attempt, long leaseId, long deadlineMs) {}

    /** The same, with only the leases of messages in the batches that pass the test. */
    public Received only(Predicate<QueueEntry> test) {
        List<QueueEntry> kept = batches.stream().filter(test).toList();
        List<LeasedRun> parts = new ArrayList<>();
        for (LeasedRun run : leases) {
            long from = run.firstOffset();
            for (QueueEntry batch : kept) {
                long first = Math.max(from, batch.baseOffset());
                long end = Math.min(run.firstOffset() + run.count(), batch.endOffset());
                if (first < end) {
                    parts.add(
                            new LeasedRun(first, (int) (end - first), run.attempt(), run.leaseId(), run.deadlineMs()));
                    from = end;
                }
            }
        }
        return new Received(kept, parts, expired, onOffer, suspects, liteTopics);
    }
}
