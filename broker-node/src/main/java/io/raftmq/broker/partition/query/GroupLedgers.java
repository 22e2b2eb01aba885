package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.Unfinished;
import io.raftmq.client.wire.proto.GroupLedgerResponse;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Accounts for a partition's offsets by group: the finished ones from its ledger, the others from its position. Reads the applied state. */
public final class GroupLedgers {
    private final PartitionState state;

    /** What a group has lost to a full disk, and the group time of the last such deletion. */
    public record SpaceLoss(long messages, long lastMs) {}

    public GroupLedgers(PartitionState state) {
        this.state = state;
    }

    public SpaceLoss deletedForSpace(String name) {
        ConsumerGroup group = find(name);
        Ledger ledger = group == null ? null : state.ledgers.of(group);
        return ledger == null
                ? new SpaceLoss(0, 0)
                : new SpaceLoss(ledger.count(Disposition.DELETED_FOR_SPACE), ledger.deletedForSpaceMs());
    }

    /** The account of a group that has no state here. */
    public GroupLedgerResponse.Builder ofAbsent(String name) {
        String queue = DeadLetterNames.queueOf(name);
        ConsumerGroup owner = queue == null ? null : find(queue);
        long start = queue == null ? state.head.logStart() : 0;
        long end = queue == null
                ? state.head.endOffset()
                : owner == null ? 0 : owner.deadLetters().next();
        GroupLedgerResponse.Builder account =
                GroupLedgerResponse.newBuilder().setTotal(end).setWaiting(end - start);
        return state.head.keepsLedgers() ? account.setBeforeStart(start) : account.setUnknown(start);
    }

    public GroupLedgerResponse.Builder of(String name, long nowMs) {
        ConsumerGroup group = find(name);
        if (group == null) {
            return ofAbsent(name);
        }
        Unfinished unfinished = new Unfinished(state, group);
        GroupBacklog backlog = Objects.requireNonNull(new GroupStandings(state).backlog(name, nowMs));
        long total = ofAbsent(name).getTotal();
        long open = unfinished.unreached() + group.outstanding().messages();
        GroupLedgerResponse.Builder account = GroupLedgerResponse.newBuilder()
                .setPresent(true)
                .setStarted(unfinished.hasStarted())
                .setTotal(total)
                .setInFlight(backlog.inFlight())
                .setRetrying(backlog.retrying())
                .setWaiting(open - backlog.inFlight() - backlog.retrying());
        Ledger ledger = state.ledgers.of(group);
        if (ledger == null) {
            return account.setUnknown(state.head.keepsLedgers() ? 0 : total - open);
        }
        return account.setBeforeStart(ledger.count(Disposition.BEFORE_START))
                .setAcknowledged(ledger.count(Disposition.ACKNOWLEDGED))
                .setCommitted(ledger.count(Disposition.COMMITTED))
                .setFiltered(ledger.count(Disposition.FILTERED))
                .setExpired(ledger.count(Disposition.EXPIRED))
                .setSkipped(ledger.count(Disposition.SKIPPED))
                .setDeletedByRetention(ledger.count(Disposition.DELETED_BY_RETENTION))
                .setDeletedForSpace(ledger.count(Disposition.DELETED_FOR_SPACE))
                .setLost(ledger.count(Disposition.LOST))
                .setDeadLettered(ledger.count(Disposition.DEAD_LETTERED))
                .setUnknown(ledger.count(Disposition.UNKNOWN));
    }

    private @Nullable ConsumerGroup find(String name) {
        return state.groups.find(name, state.head.logStart());
    }
}
