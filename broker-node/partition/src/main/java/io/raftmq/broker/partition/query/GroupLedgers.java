package io.raftmq.broker.partition.query;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.state.DormantLedgers;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.Unfinished;
import io.raftmq.broker.partition.state.UnreachedCount;
import io.raftmq.client.wire.proto.GroupLedgerResponse;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Accounts for a partition's offsets by group: the finished ones from its ledger, the others from its position. Reads the applied state. */
public final class GroupLedgers {
    private final PartitionState state;

    /** What a group has lost to a full disk, and the group time of the last such deletion. */
    public record SpaceLoss(long messages, long lastMs) {}

    /** A group's account at one moment, which lacks only the count of the messages that it had not reached. */
    public record Reading(
            GroupLedgerResponse partial, @Nullable UnreachedCount unreached, boolean recorded) {
        /** Counts on, and returns whether {@link #finish} has nothing left to read. */
        public boolean step(int rows) {
            return unreached == null || unreached.step(rows);
        }

        /** Whether it must be begun again, because of a trim. */
        public boolean isOutdated() {
            return unreached != null && unreached.isOutdated();
        }

        public GroupLedgerResponse.Builder finish() {
            long waiting = partial.getWaiting() + (unreached == null ? 0 : unreached.finish());
            GroupLedgerResponse.Builder account = partial.toBuilder().setWaiting(waiting);
            return recorded
                    ? account
                    : account.setUnknown(partial.getTotal() - waiting - partial.getInFlight() - partial.getRetrying());
        }
    }

    public GroupLedgers(PartitionState state) {
        this.state = state;
    }

    public SpaceLoss deletedForSpace(String name) {
        ConsumerGroup group = find(name);
        Ledger ledger = group == null ? null : ledgerOf(group);
        return ledger == null
                ? new SpaceLoss(0, 0)
                : new SpaceLoss(ledger.count(Disposition.DELETED_FOR_SPACE), ledger.deletedForSpaceMs());
    }

    /** What a finished offset may be counted as; empty if there is no ledger. */
    public List<Disposition> dispositionsAt(String name, long offset) {
        ConsumerGroup group = find(name);
        Ledger ledger = group == null ? null : ledgerOf(group);
        return ledger == null ? List.of() : ledger.dispositionsAt(offset);
    }

    /** The account of a group that has no state here. */
    public Reading ofAbsent(String name) {
        String queue = DeadLetterNames.queueOf(name);
        ConsumerGroup owner = queue == null ? null : find(queue);
        long start = queue == null ? state.head.logStart() : 0;
        long end = queue == null
                ? state.head.endOffset()
                : owner == null ? 0 : owner.deadLetters().next();
        GroupLedgerResponse.Builder account =
                GroupLedgerResponse.newBuilder().setTotal(end).setWaiting(end - start);
        boolean recorded = state.head.keepsLedgers();
        return new Reading(account.setBeforeStart(recorded ? start : 0).build(), null, recorded);
    }

    public Reading of(String name, long nowMs) {
        ConsumerGroup group = find(name);
        if (group == null) {
            return ofAbsent(name);
        }
        Unfinished unfinished = new Unfinished(state, group);
        GroupBacklog backlog = new GroupStandings(state).backlog(group, nowMs);
        long total = ofAbsent(name).partial().getTotal();
        long open = group.outstanding().messages();
        GroupLedgerResponse.Builder account = GroupLedgerResponse.newBuilder()
                .setPresent(true)
                .setStarted(unfinished.hasStarted())
                .setTotal(total)
                .setInFlight(backlog.inFlight())
                .setRetrying(backlog.retrying())
                .setWaiting(open - backlog.inFlight() - backlog.retrying());
        Ledger ledger = Objects.requireNonNullElseGet(ledgerOf(group), Ledger::new);
        account.setBeforeStart(ledger.count(Disposition.BEFORE_START))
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
        return new Reading(account.build(), unfinished.unreached(), state.head.keepsLedgers());
    }

    private @Nullable Ledger ledgerOf(ConsumerGroup group) {
        Ledger resident = state.ledgers.of(group);
        return resident != null ? resident : new DormantLedgers(state).of(group);
    }

    private @Nullable ConsumerGroup find(String name) {
        return state.groups.find(name, state.head.logStart());
    }
}
