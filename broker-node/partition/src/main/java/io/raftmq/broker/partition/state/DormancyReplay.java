package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.ModeRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.RestoreRecord;
import io.raftmq.broker.partition.model.broadcast.MemberChanges;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.DormantGroup;
import io.raftmq.broker.partition.model.ledger.Ledger;
import java.util.Optional;
import java.util.SortedMap;

/** Moves applied groups out of memory and back. A dormant group becomes resident with the first record that names it. */
final class DormancyReplay {
    private final PartitionState state;
    private final DormantGroups dormant;
    private final Changes changes;

    DormancyReplay(PartitionState state, Changes changes) {
        this.state = state;
        this.changes = changes;
        dormant = state.groups.dormant();
    }

    /** Handles the records that affect groups without giving their numbers. */
    void before(PartitionRecord record, long timeMs) {
        if (record instanceof ModeRecord.PutGroup r) {
            Optional.ofNullable(dormant.find(r.name())).ifPresent(this::wake);
        } else if (record instanceof RestoreRecord.RewindClassic r) {
            dormant.matching(group -> RestoreReplay.rewound(r, group.name(), group.committed(), state) != null)
                    .forEach(this::wake);
        } else if (record instanceof LedgerRecord.TrimForSpace r) {
            new DormantLedgers(state).deletingForSpace(r.trim().logStart(), timeMs);
        } else if (record instanceof PartitionRecord.SkipNumbers r) {
            dormant.forEach(group -> {
                CommittedOffset committed = group.committed();
                if (committed != null && committed.offset() != CommittedOffset.NONE) {
                    dormant.update(group.with(committed.skippingResets(r.count())));
                }
            });
        }
    }

    void evict(int number) {
        ConsumerGroup group = state.groups.resident(number);
        if (group == null) {
            return;
        }
        SortedMap<String, MemberOffset> members = state.members.of(number);
        DormantGroup summary = new DormantGroup(
                group.name(),
                number,
                group.subscriptionVersion(),
                state.positionOf(group),
                group.committed(),
                members.values().stream().mapToLong(MemberOffset::lastMs).min().orElse(group.committedMs()),
                group.outstanding().messages(),
                group.outstanding().leasedMessages(),
                group.deadLetters().held(),
                members.size(),
                state.head.logStart(),
                new DormantLedgers(state).reached(group));
        state.members.removeAll(number, MemberChanges.NONE);
        state.groups.unload(group);
        dormant.add(summary, new DormantGroups.Loaded(group, members, state.ledgers.unload(group)));
        changes.groupEvicted(group);
    }

    void wake(DormantGroup summary) {
        ConsumerGroup group = state.groups.read(summary);
        Ledger ledger = new DormantLedgers(state).of(group);
        if (ledger != null) {
            state.ledgers.put(group, ledger);
        }
        dormant.load(summary)
                .members()
                .forEach((name, offset) -> state.members.put(group.number(), name, offset, MemberChanges.NONE));
        dormant.remove(summary);
        state.groups.put(group);
        changes.groupWoken(group);
    }
}
