package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ModeRecord;
import io.raftmq.broker.partition.format.ModeRecord.Acquire;
import io.raftmq.broker.partition.format.ModeRecord.ForgetMembers;
import io.raftmq.broker.partition.format.ModeRecord.PutGroup;
import io.raftmq.broker.partition.format.ModeRecord.PutMember;
import io.raftmq.broker.partition.format.ModeRecord.ResetMembers;
import io.raftmq.broker.partition.model.broadcast.MemberOffsets;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.story.Beginning;
import io.raftmq.broker.partition.state.PartitionState.At;

/** What {@link ModeRecord}s do to a partition's state. */
final class ModeReplay {
    private ModeReplay() {}

    static void apply(ModeRecord record, PartitionState state, At at, Changes changes) {
        switch (record) {
            case Acquire r -> acquire(r, state, at, changes);
            case PutGroup r -> put(r, state, at, changes);
            case PutMember r -> members(r.group(), state).put(r.group(), r.member(), r.offset(), changes);
            case ResetMembers r -> members(r.group(), state).reset(r.group(), r.offset(), changes);
            case ForgetMembers r ->
                r.members().forEach(member -> members(r.group(), state).remove(r.group(), member, changes));
        }
    }

    /** Members can be changed only while their group is in memory. */
    private static MemberOffsets members(int group, PartitionState state) {
        state.groups.find(group, state.head.logStart());
        return state.members;
    }

    private static void put(PutGroup record, PartitionState state, At at, Changes changes) {
        ConsumerGroup group = state.groups.find(record.name(), state.head.logStart());
        if (group == null) {
            group = new ConsumerGroup(state.head.nextGroup(), record.name(), state.nextLease(at.term()));
            state.head.group();
            state.groups.add(group);
        }
        if (group.goOnFrom(record.picture(), state.nextLease(at.term()), at.timeMs(), changes)) {
            state.deadLetters.releaseAll(group, changes);
            changes.begun(group, new Beginning(group.cursor(), at.timeMs()));
            changes.failuresForgotten(group, 0, Long.MAX_VALUE);
        }
        group.raiseSubscription(record.version(), changes);
        group.clipTo(state.head.logStart(), changes);
    }

    private static void acquire(Acquire record, PartitionState state, At at, Changes changes) {
        ConsumerGroup group = state.groups.find(record.group(), state.head.logStart());
        if (group != null) {
            CommittedOffset before = group.committed();
            CommittedOffset known = before == null ? CommittedOffset.NOTHING : before;
            group.commit(known.ownedBy(record.epoch()), at.timeMs(), changes);
        }
    }
}
