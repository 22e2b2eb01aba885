package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.PartitionRecord.DeleteGroup;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.state.PartitionState;
import java.util.List;

/**
 * Forgets groups of which the metadata never heard, as those in which pull consumers keep their offsets: nobody can delete
 * them, and they would take the places of others for ever. They are kept as long as a broadcast group's member is.
 */
final class IdleGroupDecider {
    private final Pipeline pipeline;
    private final PartitionState applied;

    IdleGroupDecider(Pipeline pipeline, PartitionState applied) {
        this.pipeline = pipeline;
        this.applied = applied;
    }

    Decision<Integer> decideForget(long nowMs) {
        Decision.Refused<Integer> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        List<String> idle = applied.groups.held().stream()
                .filter(group -> isIdle(group, applied, time))
                .map(ConsumerGroup::name)
                .toList();
        int forgotten = 0;
        for (String name : idle) {
            forgotten += forgetIfIdle(name, time) ? 1 : 0;
        }
        return pipeline.afterAll(forgotten);
    }

    boolean forgetIfIdle(String name, long time) {
        PartitionState view = pipeline.view();
        ConsumerGroup newest = view.groups.find(name, view.head.logStart());
        if (newest == null || !isIdle(newest, view, time)) {
            return false;
        }
        pipeline.append(new DeleteGroup(newest.number()), time);
        return true;
    }

    private boolean isIdle(ConsumerGroup group, PartitionState state, long time) {
        CommittedOffset committed = group.committed();
        // Only the metadata makes owners, so it knows the group even if its version did not get here.
        boolean owned = committed != null && committed.epoch() > 0;
        return group.subscriptionVersion() == 0
                && !owned
                && group.cursor() == ConsumerGroup.NOT_STARTED
                && group.committedMs() < pipeline.expiryCutoff(time, MemberDecider.IDLE_MS)
                && state.members.of(group.number()).isEmpty();
    }
}
