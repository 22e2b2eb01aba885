package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.DeferredOffsets;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.PartitionRecord.Trim;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.query.GroupStandings;
import io.raftmq.broker.partition.query.LiteStandings;
import io.raftmq.broker.partition.result.Trimmed;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Retention. What goes, goes by whole batches, by age first; size and disk pressure leave the newest batch alone. The
 * record names all that replay needs (the first batch that stays, and where it lies), so replay reads nothing.
 *
 * <p>Groups move up to the new start. What they have outstanding below is not taken from them: each remembers itself where
 * those messages lie ({@link TrimKeeper}).
 */
final class TrimDecider {
    /** With lite topics, replaying a trim visits every message that it deletes. */
    private static final int LITE_STEP = 4_096;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final TrimKeeper keeper;
    private final GroupOpener opener;
    private final DeferredOffsets deferred;

    TrimDecider(
            Pipeline pipeline,
            PartitionState applied,
            QueueIndex queue,
            GroupOpener opener,
            DeferredOffsets deferred,
            TrimKeeper keeper) {
        this.opener = opener;
        this.deferred = deferred;
        this.keeper = keeper;
        this.pipeline = pipeline;
        this.applied = applied;
        this.queue = queue;
    }

    Decision<Trimmed> decide(Retention retention, Supplier<Map<String, Long>> subscribers, long nowMs) {
        Decision.Refused<Trimmed> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        long start = pipeline.view().head.logStart();
        long target = Math.min(target(retention, time), firstWaitingRetry(retention, pipeline.timeline(), time));
        if (target <= start) {
            return pipeline.afterAll(new Trimmed(start, Map.of(), false));
        }
        deferred.storeAll(time); // or consumed messages would count as lost
        Disposition why =
                retention.pressedBelow() > 0 ? Disposition.DELETED_FOR_SPACE : Disposition.DELETED_BY_RETENTION;
        TrimKeeper.Prepared prepared = keeper.keep(queue, start, step(target), why, time);
        long possible = prepared.end();
        Map<String, Long> skipped = new GroupStandings(pipeline.view()).skippedBelow(possible);
        // Retention is how abandoned lite topics normally end, so only the ledger counts those.
        skipped.putAll(new LiteStandings(applied).unreached(start, possible, why == Disposition.DELETED_BY_RETENTION));
        prepared.deleted().forEach((group, messages) -> skipped.merge(group, messages, Long::sum));
        openLedgers(subscribers, time);
        Trim trim = trimTo(possible);
        PartitionRecord record = retention.pressedBelow() > 0 ? new LedgerRecord.TrimForSpace(trim) : trim;
        return new Decision.Await<>(pipeline.append(record, time), new Trimmed(possible, skipped, possible < target));
    }

    /** How far one record may go towards the target: at least one batch. */
    long step(long target) {
        PartitionHead head = pipeline.view().head;
        long limit = head.logStart() + LITE_STEP;
        QueueEntry last = head.indexesLite() && limit < target ? queue.floor(limit - 1) : null;
        return last == null ? target : Math.min(target, last.endOffset());
    }

    /** Where the queue would begin under this retention, once no grace period delays it. */
    long startUnder(Retention retention, long nowMs) {
        long bySize = keepingNewest(bySize(retention.maxBytes()));
        Timeline timeline = pipeline.timeline().afterGrace();
        long target = Math.max(byAge(retention.maxAgeMs(), timeline, nowMs), bySize);
        return Math.max(queue.start(), Math.min(target, firstWaitingRetry(retention, timeline, nowMs)));
    }

    /** The parked messages that each group loses if retention moves the queue's start to an offset. */
    Map<String, Long> parkedLostBelow(long offset) {
        return keeper.preview(pipeline.view().head.logStart(), offset);
    }

    void openLedgers(Supplier<Map<String, Long>> subscribers, long time) {
        if (pipeline.keepsLedgers() && hasRoomForLedger()) {
            subscribers.get().forEach((group, version) -> openLedger(group, version, time));
        }
    }

    /** Opens a group without a position. Such groups must not take the places of those that consume. */
    private void openLedger(String group, long version, long time) {
        if (hasRoomForLedger() && pipeline.view().groups.subscriptionVersion(group) < 0) {
            opener.findOrOpen(group, version, time);
        }
    }

    private boolean hasRoomForLedger() {
        return pipeline.view().groups.size() < pipeline.limits().maxGroups() / 2;
    }

    private long target(Retention retention, long time) {
        long byAge = byAge(retention.maxAgeMs(), pipeline.timeline(), time);
        long bySize = keepingNewest(Math.max(bySize(retention.maxBytes()), byPressure(retention.pressedBelow())));
        // With batches in flight the end is not the end any more when the trim is replayed: keep the newest one then.
        return Math.max(pipeline.isIdle() ? byAge : keepingNewest(byAge), bySize);
    }

    private long firstWaitingRetry(Retention retention, Timeline timeline, long time) {
        if (retention.retriesOf().isEmpty()) {
            return Long.MAX_VALUE;
        }
        long position = new GroupStandings(pipeline.view()).positions().getOrDefault(retention.retriesOf(), 0L);
        return Math.max(
                queue.firstWhere(batch -> batch.endOffset() > position),
                byAge(retention.retriesMaxAgeMs(), timeline, time));
    }

    private long byAge(long maxAgeMs, Timeline timeline, long time) {
        if (maxAgeMs < 0) {
            return 0;
        }
        QueueEntry oldest = queue.floor(queue.start());
        if (oldest == null) {
            return queue.start();
        }
        long oldestMs = timeline.jumps().isEmpty() ? 0 : oldest.storeTimeMs();
        long cutoff = applied.head.pauses().cutoff(timeline, oldestMs, time, maxAgeMs);
        return oldest.storeTimeMs() > cutoff ? queue.start() : queue.firstWhere(batch -> batch.storeTimeMs() > cutoff);
    }

    private long bySize(long maxBytes) {
        long stored = applied.head.storedBytes();
        return maxBytes < 0 || stored - applied.head.trimmedBytes() <= maxBytes
                ? 0
                : queue.firstWhere(batch -> stored - batch.bytesBefore() <= maxBytes);
    }

    /** A trim would delete the whole archive before it freed a local byte. */
    private long byPressure(long belowIndex) {
        return belowIndex == 0 || pipeline.view().head.archive().liveCount() > 0
                ? 0
                : queue.firstWhere(batch -> batch.queuedIndex() >= belowIndex);
    }

    private long keepingNewest(long target) {
        if (target <= queue.start()) {
            return target;
        }
        QueueEntry newest = queue.floor(applied.head.endOffset() - 1);
        return Math.min(target, newest == null ? applied.head.endOffset() : newest.baseOffset());
    }

    Trim trimTo(long target) {
        @Nullable QueueEntry first = queue.floor(target);
        return first == null
                ? new Trim(target, 0, applied.head.storedBytes())
                : new Trim(target, first.queuedIndex(), first.bytesBefore());
    }
}
