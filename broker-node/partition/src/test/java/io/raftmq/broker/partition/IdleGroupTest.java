package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.MemberDecider;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AcquireRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.meta.record.FeatureLevel;
import org.junit.jupiter.api.Test;

/** Groups that never registered, as those of pull consumers, and when they are forgotten. */
class IdleGroupTest {
    private static final long HOUR = 3_600_000;

    private TestPartition p = new TestPartition();

    private Decision<Long> commit(String group, long offset, long version) {
        CommitOffsetRequest request = CommitOffsetRequest.newBuilder()
                .setGroup(group)
                .setOffset(offset)
                .build();
        return p.leader.decideCommitOffset(request, version, p.now);
    }

    private int forget() {
        return p.committed(p.leader.decideForgetGroups(p.now));
    }

    @Test
    void oneThatCommittedNothingForAWeekIsForgottenUnlessItIsRegistered() {
        p.produce(10);
        p.committed(commit("idle", 4, 0));
        p.committed(commit("registered", 4, 3));
        p.committed(p.leader.decideAcquire(
                AcquireRequest.newBuilder().setGroup("owned").setEpoch(1).build(), 0, p.now));
        p.receive(1);
        p.now += MemberDecider.IDLE_MS;
        assertThat(forget()).as("not a moment early").isZero();
        p.now++;
        p.leaderChange();
        p.reload();
        p.leader = p.machine.startLeading(p.term);
        assertThat(forget()).isEqualTo(1);
        assertThat(p.machine.groups().names()).containsExactly(TestPartition.GROUP, "owned", "registered");
    }

    @Test
    void oneThatStandsStillIsKeptByCommittingTheSame() {
        p.produce(10);
        p.committed(commit("quiet", 4, 0));
        long entries = p.index;
        p.now += HOUR - 1;
        p.now(commit("quiet", 4, 0));
        assertThat(p.index).as("written down once in an hour").isEqualTo(entries);
        p.now++;
        p.committed(commit("quiet", 4, 0));
        assertThat(p.index).isEqualTo(entries + 1);
        p.now += MemberDecider.IDLE_MS;
        assertThat(forget()).isZero();
    }

    @Test
    void oneWhoseCommitIsOnItsWayIsKept() {
        p.produce(10);
        p.committed(commit("late", 4, 0));
        p.now += MemberDecider.IDLE_MS + 1;
        p.waiting(commit("late", 7, 0));
        assertThat(forget()).isZero();
        assertThat(p.machine.groups().names()).containsExactly("late");
    }

    @Test
    void theirPlacesAreOthersThen() {
        p = new TestPartition(
                new PartitionLimits(1 << 20, 32 << 20, 4_096, 20_000, 86_400_000, 2, 10_000, 100_000),
                FeatureLevel.DORMANT_GROUPS - 1);
        p.produce(10);
        p.committed(commit("a", 4, 0));
        CommitOffsetRequest.Builder member =
                CommitOffsetRequest.newBuilder().setGroup("b").setMember("m").setOffset(4);
        p.committed(p.leader.decideCommitOffset(member.build(), 0, p.now));
        p.refused(commit("c", 4, 0), ErrorCode.BUSY);
        p.now += MemberDecider.IDLE_MS + 1;
        assertThat(forget()).as("the other has a member yet").isEqualTo(1);
        p.committed(p.leader.decideForgetMembers(p.now));
        assertThat(forget()).isEqualTo(1);
        p.committed(commit("c", 4, 0));
        p.committed(commit("d", 4, 0));
    }
}
