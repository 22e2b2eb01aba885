package io.raftmq.broker.tool.salvage;

import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryOffsets;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.store.GroupId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * Where a partition's old history and the one that continued part. Pure.
 *
 * @param kept the partition's row in the plan; the default instance if it has none
 * @param commonIndex the last entry that both histories have
 */
record Cut(RecoveryGroup kept, long commonIndex) {
    /** Each partition's row in the plan that kept the least of it. A later recovery may have lost what the first had kept. */
    static Map<GroupId, RecoveryGroup> rows(List<RecoveryPlan> plans) {
        Map<GroupId, RecoveryGroup> rows = new HashMap<>();
        plans.get(0).getGroupsList().forEach(row -> rows.put(id(row), row));
        plans.stream()
                .skip(1)
                .flatMap(plan -> plan.getGroupsList().stream())
                .forEach(later -> rows.computeIfPresent(
                        id(later), (id, row) -> lastArrived(later) < lastArrived(row) ? later : row));
        return rows;
    }

    private static GroupId id(RecoveryGroup row) {
        return new GroupId(row.getTopicUid(), row.getPartition());
    }

    /** An incomplete copy lacks the end of its log. */
    private static long lastArrived(RecoveryGroup row) {
        return row.getAfterIndex() - (row.getIncomplete() ? row.getLoss().getEntries() : 0);
    }

    /**
     * The copy may end with uncommitted entries that a later leader of the old site replaced.
     *
     * @param lastIndex of the old log
     * @param terms of the old log's entries by index; 0 where unknown
     */
    static Cut of(RecoveryGroup kept, long lastIndex, LongUnaryOperator terms) {
        long common = Math.min(kept.getAfterIndex(), lastIndex);
        long term = terms.applyAsLong(common);
        boolean diverged = term != 0
                && kept.getAfterTerm() != 0
                && (common == kept.getAfterIndex() ? term != kept.getAfterTerm() : term > kept.getAfterTerm());
        long certain =
                kept.getAfterIndex() - kept.getLaterEntries() - kept.getLoss().getUnappliedEntries();
        while (diverged && common > certain && terms.applyAsLong(common) != kept.getAfterTerm()) {
            common--;
        }
        return new Cut(kept, Math.min(common, lastArrived(kept)));
    }

    /**
     * @param storedIndex the entry that stored the message
     * @param locatedIndex the entry that has its bytes, which may have been carried forward
     * @param offset negative if it has none
     */
    boolean lacks(long storedIndex, long locatedIndex, long offset) {
        return storedIndex > commonIndex
                || (locatedIndex > lastArrived(kept) && locatedIndex <= kept.getAfterIndex())
                || kept.getLoss().getOffsetsList().stream()
                        .anyMatch(lost -> offset >= lost.getFirst() && offset <= lost.getLast());
    }

    long firstLostOffset() {
        return kept.getLoss().getOffsetsList().stream()
                .mapToLong(RecoveryOffsets::getFirst)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    /** Whether corrupt entries were given up whose messages the plan does not name. */
    boolean hasUnnamedLoss() {
        return kept.getLoss().getUnappliedEntries() > 0
                || (!kept.getIncomplete() && kept.getLoss().getWaitingMessages() > 0);
    }
}
