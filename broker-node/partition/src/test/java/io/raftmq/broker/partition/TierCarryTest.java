package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.decide.CarryPlan;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Which bodies stay local, and which chunks they keep. */
class TierCarryTest {
    private static final long HOUR = 3_600_000;

    private final TestPartition p = new TestPartition();
    private final TestTier tier = new TestTier(p);

    private void timers(int count) {
        for (int i = 1; i <= count; i++) {
            p.leader.decideProduce(HeldBatches.timed(p.now + HOUR), p.now);
            if (i % 100 == 0 || i == count) {
                p.commitAll();
            }
        }
    }

    private void fireAll() {
        p.now += HOUR;
        while (p.leader.fireTimers(p.now) != null) {
            p.commitAll();
        }
    }

    /** Returns the index after the chunk. */
    private long archive(int bytes) {
        p.committed(p.leader.decideProduce(TestBatches.sized(1, bytes), p.now));
        return tier.upload().lastIndex() + 1;
    }

    private void rejectFirst() {
        long lease = p.receive(1).leases().get(0).leaseId();
        p.committed(p.leader.decideChangeInvisible(
                ChangeInvisibleRequest.newBuilder()
                        .setGroup(TestPartition.GROUP)
                        .setFailed(true)
                        .setReject(true)
                        .addRuns(TestPartition.run(0, 1, lease))
                        .build(),
                p.now));
    }

    private void expireAll() {
        p.committed(p.leader.decideTrim(new Retention(0, -1, 0), p.now));
        p.committed(p.leader.tier().decideMarkDead(p.now));
    }

    @Test
    void timersAndDeadLettersStayLocalAndTheirCarryCausesNoUpload() {
        timers(1);
        p.produce(1);
        rejectFirst();
        long end = archive(10_000);
        assertThat(tier.keepLocal(0, -1)).isEqualTo(1);
        assertThat(tier.carryLocal(false)).isEqualTo(2);
        assertThat(p.machine.localRaftIndex()).isEqualTo(end);
        assertThat(p.machine.archive().hasUnarchived()).isFalse();
    }

    @Test
    void carriedBodiesAreCarriedAgainOnlyAfterAsMuchGarbage() {
        timers(2_500);
        for (int round = 0; round < 2; round++) {
            tier.upload();
            tier.keepLocal(0, -1);
            assertThat(tier.carryLocal(false)).isZero();
            assertThat(tier.carryLocal(true)).isZero();
            long end = archive(500_000);
            tier.keepLocal(0, -1);
            assertThat(tier.carryLocal(false)).isEqualTo(2_500);
            assertThat(p.machine.localRaftIndex()).isEqualTo(end);
        }
    }

    @Test
    void diskPressureCarriesForASmallerGainAndWithinAChunk() {
        timers(100);
        archive(p.log.get(1L).remaining() / 2);
        p.committed(p.leader.tier().decideFreeLocal(2, p.now));
        assertThat(tier.carryLocal(false)).isZero();
        assertThat(tier.carryLocal(true)).isEqualTo(100);
        assertThat(p.machine.localRaftIndex()).isEqualTo(2);
    }

    @Test
    void firedTimersStayLocalOnlyForTheLocalRetention() {
        timers(5_000);
        fireAll();
        assertThat(p.machine.archive().hasUnarchived()).isTrue();
        long end = archive(10);
        assertThat(tier.keepLocal(HOUR, -1)).isEqualTo(1);
        p.now += HOUR;
        assertThat(tier.keepLocal(HOUR, -1)).isEqualTo(end);
        assertThat(tier.carryLocal(true) + tier.carryArchived()).isZero();

        expireAll();
        assertThat(tier.carryArchived()).isZero();
        expireAll();
        assertThat(p.machine.archive().isEmpty()).isTrue();
    }

    @Test
    void aDeadLetterOfAnArchivedMessagePinsItsChunkUntilRetentionCarriesIt() {
        archive(10);
        tier.keepLocal(0, -1);
        rejectFirst();
        long end = archive(10_000);
        assertThat(tier.keepLocal(0, -1)).isEqualTo(end);
        assertThat(tier.carryLocal(true) + tier.carryArchived()).isZero();

        p.produce(1);
        expireAll();
        assertThat(p.machine.archive().liveCount()).isEqualTo(2);
        assertThat(p.machine.localRaftIndex())
                .as("the local log does not wait for the store")
                .isEqualTo(p.index + 1);
        assertThat(p.leader.planCarry(p.machine.queueRaftIndex(), 1L << 40, true, p.now))
                .isEqualTo(CarryPlan.NOTHING);

        assertThat(tier.carryArchived()).isEqualTo(1);
        long carriedTo = p.index;
        expireAll();
        assertThat(p.machine.archive().isEmpty()).isTrue();
        assertThat(p.machine.localRaftIndex()).isEqualTo(carriedTo);
    }

    @Test
    void onlyStepsOverNeededBodiesAreRationed() {
        timers(1_500);
        fireAll();
        timers(1_600);
        archive(10);
        p.leader.tier().decideKeepLocal(0, -1, p.now);
        assertThat(p.leader.planCarry(1, 0, false, p.now).mostlyUnneeded()).isTrue();
        p.commitAll();
        assertThat(p.leader.planCarry(1, 0, false, p.now)).isEqualTo(new CarryPlan(List.of(), null, true, false));
    }

    @Test
    void aCarryThatFailedIsPlannedAgain() {
        timers(1);
        archive(10_000);
        tier.keepLocal(0, -1);
        assertThat(p.leader.planCarry(2, 0, false, p.now).hasMore()).isTrue();
        assertThat(p.leader.planCarry(2, 0, false, p.now).bodies()).hasSize(1);
        assertThat(tier.carryLocal(false)).isEqualTo(1);
    }
}
