package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.layout.DormantLayout;
import io.raftmq.broker.partition.format.layout.DormantLayout.SpaceTrim;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.DormantGroup;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.broker.partition.model.ledger.Tally;
import io.raftmq.store.StateReader;
import org.jspecify.annotations.Nullable;

/** A trim does not visit dormant groups. What it took from one is counted when the group's ledger is read. */
public final class DormantLedgers {
    private final PartitionState state;

    public DormantLedgers(PartitionState state) {
        this.state = state;
    }

    /** An up-to-date copy of the group's ledger; null if it has none or is not dormant. */
    public @Nullable Ledger of(ConsumerGroup group) {
        DormantGroup then = state.groups.dormant().find(group.name());
        Ledger stored = then == null ? null : state.groups.dormant().load(then).ledger();
        if (then == null || stored == null) {
            return null;
        }
        Ledger ledger = Ledger.of(stored.stored());
        long lost = reached(group) - then.reached();
        if (lost > 0) {
            count(lost, then, group.cursor() != ConsumerGroup.NOT_STARTED, ledger);
        }
        return ledger;
    }

    /** See {@link DormantGroup#reached}. No trim takes anything from a reader of dead letters. */
    long reached(ConsumerGroup group) {
        return DeadLetterNames.isReader(group.name())
                ? 0
                : state.head.endOffset()
                        - new Unfinished(state, group, !PriorityIndex.isEmpty(state.overlay))
                                .unreached()
                                .finish();
    }

    /** To be called before the trim takes effect. */
    void deletingForSpace(long logStart, long timeMs) {
        long first = state.head.logStart();
        if (logStart > first) {
            SpaceTrim trim = new SpaceTrim(first, logStart, lastSpaceTrim().deletedBelow(first), timeMs);
            state.overlay.put(DormantLayout.spaceTrimKey(logStart), DormantLayout.value(trim));
        }
    }

    private void count(long lost, DormantGroup then, boolean shared, Ledger ledger) {
        long end = state.head.logStart();
        long position = Math.max(then.position(), then.logStart());
        // Messages with a priority can lie on either side of the cursor.
        long first = lost == end - position ? position : then.logStart();
        SpaceTrim last = lastSpaceTrim();
        long forSpace = Math.min(
                lost, last.deletedBelow(end) - spaceTrimAbove(first, last).deletedBelow(first));
        if (shared) {
            ledger.settle(new Tally(Disposition.DELETED_BY_RETENTION, first, end, lost - forSpace));
            ledger.settle(new Tally(Disposition.DELETED_FOR_SPACE, first, end, forSpace));
        } else {
            ledger.pass(first, end - forSpace, Disposition.DELETED_BY_RETENTION);
            ledger.pass(end - forSpace, end, Disposition.DELETED_FOR_SPACE);
        }
        if (forSpace > 0) {
            ledger.deletedForSpaceAt(last.timeMs());
        }
    }

    private SpaceTrim lastSpaceTrim() {
        SpaceTrim[] found = {new SpaceTrim(0, 0, 0, 0)};
        state.overlay.floor(DormantLayout.spaceTrimKey(0), DormantLayout.spaceTrimKey(Long.MAX_VALUE), into(found));
        return found[0];
    }

    private SpaceTrim spaceTrimAbove(long offset, SpaceTrim otherwise) {
        SpaceTrim[] found = {otherwise};
        state.overlay.scan(DormantLayout.spaceTrimKey(offset), DormantLayout.spaceTrimKey(Long.MAX_VALUE), into(found));
        return found[0];
    }

    private static StateReader.Visitor into(SpaceTrim[] found) {
        return (key, value) -> {
            found[0] = DormantLayout.spaceTrim(key, value);
            return false;
        };
    }
}
