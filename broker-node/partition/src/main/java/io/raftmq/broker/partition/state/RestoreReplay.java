package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.RestoreRecord;
import io.raftmq.broker.partition.model.Pauses;
import io.raftmq.broker.partition.model.group.ClassicQueue;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.model.transaction.OpenTransaction;
import org.jspecify.annotations.Nullable;

/** What each {@link RestoreRecord} does to a partition's state. */
final class RestoreReplay {
    private RestoreReplay() {}

    static void apply(RestoreRecord record, PartitionState state, PartitionState.At at, Changes changes) {
        Pauses pauses = state.head.pauses();
        switch (record) {
            case RestoreRecord.PauseDeadlines r ->
                state.head.pauses(pauses.pausedAt(Math.max(r.fromMs(), at.timeMs())));
            case RestoreRecord.ResumeDeadlines r -> resume(r, state, at.timeMs(), changes);
            case RestoreRecord.RewindClassic r -> rewind(r, state, changes);
            case RestoreRecord.ReuseOffsets _ -> state.head.reuseOffsets(at.raftIndex());
            case RestoreRecord.ReuseOffsetsAgain _ -> state.head.reuseOffsetsAgain(at.raftIndex());
        }
    }

    private static void resume(
            RestoreRecord.ResumeDeadlines record, PartitionState state, long timeMs, Changes changes) {
        Pauses pauses = state.head.pauses();
        state.head.pauses(pauses.resumedAt(timeMs));
        for (long id : record.transactions()) {
            OpenTransaction open = state.transactions.open(id);
            if (open != null && pauses.isPaused()) {
                Timeline timeline = state.head.timeline();
                long leftMs = Math.max(
                        record.graceMs(),
                        open.expiresAtMs()
                                - timeline.timeFor(
                                        open.storedAtMs(), pauses.last().fromMs()));
                OpenTransaction extended = open.expiringAt(timeline.timeFor(open.storedAtMs(), timeMs) + leftMs);
                state.transactions.put(extended);
                changes.transactionPut(extended);
            }
        }
    }

    private static void rewind(RestoreRecord.RewindClassic record, PartitionState state, Changes changes) {
        for (ConsumerGroup group : state.groups.held()) {
            CommittedOffset rewound = rewound(record, group.name(), group.committed(), state);
            if (rewound != null) {
                group.commit(rewound, group.committedMs(), changes);
            }
        }
    }

    /** Null if the record does not move the group. */
    static @Nullable CommittedOffset rewound(
            RestoreRecord.RewindClassic record,
            String group,
            @Nullable CommittedOffset committed,
            PartitionState state) {
        long offset = Math.max(state.head.logStart(), record.offsets().getOrDefault(group, 0L));
        return committed != null && committed.epoch() == ClassicQueue.EPOCH && committed.offset() > offset
                ? committed.resetTo(offset)
                : null;
    }
}
