package io.raftmq.broker.partition;

import static io.raftmq.broker.partition.TestPartition.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.MemberDecider;
import io.raftmq.broker.partition.decide.common.Now;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.PartitionLimits;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.ReadFence;
import io.raftmq.meta.record.FeatureLevel;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Departed groups: their memory, their housekeeping, and the end of their retry topics. */
class DormantGroupTest {
    private static final PartitionLimits ONE_GROUP =
            new PartitionLimits(1 << 20, 32 << 20, 4_096, 10, 86_400_000, 1, 100, 100);
    private static final Now NOW = new Now(0, 0);

    private TestPartition p = new TestPartition(ONE_GROUP);

    @Test
    void memoryHoldsABoundedNumberOfGroups() {
        p = new TestPartition();
        p.produce(10);
        for (int i = 0; i < 2_600; i++) {
            commit("departed-" + i, "", 1 + i % 10);
        }
        assertThat(p.leader.pipeline().view().groups.all().size()).isLessThan(2_200);
        evict();
        assertThat(p.leader.pipeline().view().groups.all().size()).isEqualTo(1_000);
        p.reload();
        assertThat(p.machine.groups().residentNames()).hasSize(1_000).doesNotContain("departed-3");
        assertThat(p.machine.groups().lags()).hasSize(2_601).containsEntry("departed-3", 6L);
    }

    @Test
    void idleOffsetsMembersAndDeadLettersExpire() {
        p.produce(1);
        deadLetter();
        commit("pull", "", 1);
        commit("broadcast", "member", 1);
        evict();
        assertThat(p.machine.groups().residentNames()).containsExactly("live");
        assertThat(p.machine.deadLetters().held()).isEqualTo(1);

        p.now += MemberDecider.IDLE_MS;
        p.leader.decideDormancy(true, p.now);
        p.commitAll();
        assertThat(p.machine.deadLetters().held()).isZero();
        assertThat(p.machine.groups().contains("pull")).isFalse();
        assertThat(p.machine.groups().members("broadcast")).isEmpty();
    }

    @Test
    void aDormantReaderOfDeadLettersIsDeletedWithTheirGroup() {
        p.produce(1);
        deadLetter();
        p.committed(p.leader.decideReceive(
                p.receiveRequest(1)
                        .setGroup(DeadLetterNames.of(GROUP, "reader"))
                        .build(),
                p.now));
        evict();
        assertThat(p.machine.groups().dormant()).isEqualTo(2);
        p.committed(p.leader.decideDeleteGroup(GROUP, p.now));
        p.reload();
        assertThat(p.machine.groups().names()).containsExactly("live");
    }

    @Test
    void anOutstandingMessageKeepsItsTimeToLive() {
        p.committed(p.leader.decideProduce(TestBatches.with(List.of(TestBatches.ttl(30_000))), p.now));
        assertThat(p.receive(1).leases()).hasSize(1);
        evict();
        assertThat(p.receive(1).leases()).isEmpty();
    }

    @Test
    void aRestoreRewindsADormantClassicGroup() {
        p.produce(10);
        ClassicQueueRequest commit = ClassicQueueRequest.newBuilder()
                .setGroup(GROUP)
                .setAction(ClassicAction.CLASSIC_ADVANCE)
                .setOffset(8)
                .build();
        p.committed(p.leader.classic().decide(commit, 1, NOW));
        evict();
        assertThat(p.machine.groups().residentNames()).containsExactly("live");
        p.machine.stopLeading();
        p.commit(PartitionJumps.entryAfterRestore(0, Map.of(GROUP, 3L)), ++p.term);
        p.reload();
        assertThat(p.machine.groups().positions()).containsEntry(GROUP, 3L);
        LedgerChecks.assertBalanced(p.machine);
    }

    @Test
    void belowTheFeatureLevelAPullIsRefusedIfItsCommitWouldBe() {
        p = new TestPartition(ONE_GROUP, FeatureLevel.DORMANT_GROUPS - 1);
        commit("first", "", 0);
        p.refused(
                p.leader
                        .classic()
                        .beforeAttempt(ReadFence.newBuilder().setGroup("second").build(), 0, NOW),
                ErrorCode.BUSY);
        assertThat(p.leader.takeWarnings()).singleElement().asString().contains("feature level");
    }

    @Test
    void onlyADrainedPartitionIsSealedAndThenNoLeaderTakesASend() {
        p.produce(2);
        commit(GROUP, "", 1);
        assertThat(seal()).as("a message is left").isFalse();
        commit(GROUP, "", 2);
        p.waiting(p.leader.decideProduce(TestBatches.plain(1), p.now));
        assertThat(seal()).as("a send is in flight").isFalse();
        commit(GROUP, "", 3);
        commit("other", "", 3);
        assertThat(seal()).as("another group reads it").isFalse();
        p.committed(p.leader.decideDeleteGroup("other", p.now));
        assertThat(seal()).isTrue();

        p.reload();
        p.leaderChange();
        assertThat(p.leader.sealing().isSealed()).isTrue();
        p.refused(p.leader.decideProduce(TestBatches.plain(1), p.now), ErrorCode.BUSY);

        p.leader.liftSeal();
        assertThat(p.committed(p.leader.decideProduce(TestBatches.plain(1), p.now))
                        .baseOffset())
                .isEqualTo(3);
    }

    private boolean seal() {
        return p.committed(p.leader.sealing().seal(GROUP, p.now));
    }

    private void deadLetter() {
        for (int attempt = 0; attempt < p.settings.maxAttempts(); attempt++) {
            p.change(0, 1, p.receive(1).leases().get(0).leaseId(), 0, true);
        }
    }

    private void commit(String group, String member, long offset) {
        CommitOffsetRequest request = CommitOffsetRequest.newBuilder()
                .setGroup(group)
                .setMember(member)
                .setOffset(offset)
                .build();
        p.committed(p.leader.decideCommitOffset(request, 0, p.now));
    }

    private void evict() {
        p.now += 60_000;
        commit("live", "", 0);
        p.leader.decideDormancy(false, p.now);
        p.commitAll();
    }
}
