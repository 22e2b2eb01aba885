package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.GroupOpener;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.LiteRecord.OpenLite;
import io.raftmq.broker.partition.format.LiteRecord.StartLite;
import io.raftmq.broker.partition.format.PartitionRecord.StartShared;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.lite.LaneRun;
import io.raftmq.broker.partition.state.LiteReady;
import io.raftmq.broker.partition.state.PartitionHead;
import io.raftmq.broker.partition.state.PartitionState;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Starts the index of lite topics, and opens lite groups. */
final class LiteOpener {
    private static final int MESSAGES_PER_STEP = 2_048;

    private final Pipeline pipeline;
    private final PartitionState applied;
    private final QueueIndex queue;
    private final GroupOpener opener;

    LiteOpener(Pipeline pipeline, PartitionState applied, QueueIndex queue, GroupOpener opener) {
        this.pipeline = pipeline;
        this.applied = applied;
        this.queue = queue;
        this.opener = opener;
    }

    /** Starts the index, or extends it to older messages unless such a step is in flight. */
    void index(long nowMs) {
        if (pipeline.view().lite.index.isComplete() || pipeline.refused() != null || !pipeline.allowsLite()) {
            return;
        }
        PartitionHead head = pipeline.view().head;
        if (!head.indexesLite()) {
            pipeline.append(new StartLite(List.of()), pipeline.time(nowMs));
        } else if (head.liteFrom() == applied.head.liteFrom()) {
            long to = head.liteFrom();
            long from = Math.max(head.logStart(), to - MESSAGES_PER_STEP);
            List<LaneRun> older = new ArrayList<>();
            while (from < to) {
                QueueEntry batch = Objects.requireNonNull(queue.floor(from));
                int count = (int) (Math.min(to, batch.endOffset()) - from);
                older.addAll(LaneRun.of(
                        from, count, queue.traits(batch).slice((int) (from - batch.baseOffset()), count)));
                from += count;
            }
            pipeline.append(new StartLite(older), pipeline.time(nowMs));
        }
    }

    /** Why the group cannot be opened, or null. */
    <A> Decision.@Nullable Refused<A> refusal(String name) {
        if (!pipeline.allowsLite()) {
            return Decision.Refused.lasting(
                    ErrorCode.FEATURE_LEVEL, "lite topics require feature level " + FeatureLevel.LITE);
        }
        ConsumerGroup group = opener.find(name);
        return group == null || group.isLite() || hasOnlyCursor(group)
                ? null
                : new Decision.Refused<>(
                        ErrorCode.WRONG_GROUP_MODE,
                        "group " + name + " has consumed this topic without lite subscriptions; use a new group",
                        0);
    }

    private boolean hasOnlyCursor(ConsumerGroup group) {
        return group.committed() == null
                && pipeline.view().positionOf(group) == group.cursor()
                && group.outstanding().messages() == 0
                && group.deadLetters().held() == 0
                && !group.hasOvertaken();
    }

    /** A new group starts at the oldest message, because replies often precede the subscription. */
    ConsumerGroup open(String name, long version, long time) {
        index(time);
        ConsumerGroup group = Objects.requireNonNull(opener.findOrOpen(name, version, time));
        if (group.cursor() == ConsumerGroup.NOT_STARTED) {
            pipeline.append(
                    new StartShared(group.number(), pipeline.view().head.logStart()),
                    new OpenLite(group.number()),
                    time);
        } else if (!group.isLite()) {
            pipeline.append(new OpenLite(group.number()), time);
        }
        return group;
    }

    /** Null until the group's opening and the whole index are applied. */
    @Nullable
    LiteReady ready(ConsumerGroup group) {
        ConsumerGroup known = applied.groups.find(group.number(), applied.head.logStart());
        return known != null && known.isLite() && applied.lite.index.isComplete() ? applied.lite.ready(known) : null;
    }
}
