package io.raftmq.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.partition.model.deadletter.DeadLetter;
import io.raftmq.broker.partition.result.Received;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.ChangeInvisibleRequest;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.WhenExhausted;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.RetryPolicy;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What it means when a lease runs out. Leases last 10 s here, and the retry delay is a minute. */
class LeaseTermsTest {
    private static final String GROUP = TestPartition.GROUP;

    private final TestPartition p = new TestPartition();

    private void allowAttempts(int attempts) {
        p.settings = new GroupSettings(
                new RetryPolicy.Ladder(List.of(60_000L)),
                attempts,
                WhenExhausted.EXHAUSTED_DEAD_LETTER,
                20_000,
                3_600_000,
                GroupSettings.DEFAULT.expiredTo());
    }

    private Received receive(LeaseTerms terms, boolean orderly) {
        Received received = p.committed(p.leader.decideReceive(
                p.receiveRequest(10)
                        .setMember("m".repeat(255))
                        .setTerms(terms)
                        .setOrderly(orderly)
                        .setLaneRun(10)
                        .build(),
                p.now));
        p.commitAll();
        return received;
    }

    private List<DeadLetter> letters() {
        return p.machine.deadLetters().scan(GROUP, 0, 100);
    }

    @Test
    void aPrefetchLeaseThatRunsOutIsNoAttemptAlsoForTheNextLeader() {
        allowAttempts(1);
        p.produce(5);
        for (int round = 0; round < 4; round++) {
            assertThat(receive(LeaseTerms.TERMS_PREFETCH, false).leases())
                    .singleElement()
                    .extracting(LeasedRun::count, LeasedRun::attempt)
                    .containsExactly(5, 1);
            p.leaderChange();
            p.now += 10_000;
        }
        assertThat(letters()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"1,3,false", "3,3,false", "5,5,false", "3,3,true"})
    void onlyTheMessageThatKillsItsConsumersBecomesADeadLetter(int attempts, int crashes, boolean orderly) {
        allowAttempts(attempts);
        p.produce(5);
        for (int crash = 0; crash < crashes; crash++) {
            Received received = receive(LeaseTerms.TERMS_PREFETCH, orderly);
            assertThat(letters()).isEmpty();
            assertThat(received.suspects()).hasSize(crash < 2 ? 0 : 5);
            if (!received.suspects().isEmpty()) {
                ChangeInvisibleRequest alone = ChangeInvisibleRequest.newBuilder()
                        .setGroup(GROUP)
                        .addRuns(
                                TestPartition.run(0, 1, received.leases().get(0).leaseId()))
                        .setInvisibleMs(10_000)
                        .setAlone(true)
                        .build();
                assertThat(p.committed(p.leader.decideChangeInvisible(alone, p.now)))
                        .containsExactly(0);
            }
            p.now += 70_000;
        }
        List<LeasedRun> rest = receive(LeaseTerms.TERMS_PREFETCH, orderly).leases();
        assertThat(letters()).hasSize(1);
        assertThat(rest).allMatch(run -> run.attempt() == 1 && run.firstOffset() > 0);
        assertThat(rest.stream().mapToInt(LeasedRun::count).sum()).isEqualTo(4);
    }

    @Test
    void aRenewalOfTheRestIsDoneUntilNoMessageOfTheLeaseIsLeft() {
        allowAttempts(16);
        p.produce(2);
        long lease =
                receive(LeaseTerms.TERMS_NO_RETRY_DELAY, false).leases().get(0).leaseId();
        ChangeInvisibleRequest.Builder change =
                ChangeInvisibleRequest.newBuilder().setGroup(GROUP);
        ChangeInvisibleRequest renewal = change.clone()
                .addRuns(TestPartition.run(0, 2, lease))
                .setInvisibleMs(60_000)
                .setRenewRest(true)
                .build();
        p.committed(p.leader.decideChangeInvisible(
                change.addRuns(TestPartition.run(0, 1, lease))
                        .setFailed(true)
                        .setByPolicy(true)
                        .build(),
                p.now));

        assertThat(p.committed(p.leader.decideChangeInvisible(renewal, p.now))).containsExactly(0);
        p.now += 30_000;
        assertThat(receive(LeaseTerms.TERMS_DEFAULT, false).leases()).isEmpty();

        p.committed(p.leader.decideAck(
                AckRequest.newBuilder()
                        .setGroup(GROUP)
                        .addRuns(TestPartition.run(1, 1, lease))
                        .build(),
                p.now));
        assertThat(p.committed(p.leader.decideChangeInvisible(renewal, p.now)))
                .containsExactly(ErrorCode.LEASE_EXPIRED.id());
    }

    @Test
    void theRetryDelayFollowsATimeoutUnlessTheConsumerSaysNo() {
        allowAttempts(16);
        p.produce(1);
        receive(LeaseTerms.TERMS_NO_RETRY_DELAY, false);
        p.now += 10_000;
        assertThat(receive(LeaseTerms.TERMS_DEFAULT, false).leases())
                .extracting(LeasedRun::attempt)
                .containsExactly(2);
        p.now += 10_000;
        assertThat(receive(LeaseTerms.TERMS_DEFAULT, false).leases()).isEmpty();
        p.now += 60_000;
        assertThat(receive(LeaseTerms.TERMS_DEFAULT, false).leases()).hasSize(1);
    }

    @Test
    void aSuspensionHoldsUpTheLaneAndIsNoAttemptAlsoForTheNextLeader() {
        allowAttempts(1);
        p.produce(2);
        for (int round = 0; round < 3; round++) {
            LeasedRun head = receive(LeaseTerms.TERMS_DEFAULT, true).leases().get(0);
            assertThat(head)
                    .extracting(LeasedRun::firstOffset, LeasedRun::attempt)
                    .containsExactly(0L, 1);
            for (int ms : new int[] {50, 30_000}) {
                ChangeInvisibleRequest suspend = ChangeInvisibleRequest.newBuilder()
                        .setGroup(GROUP)
                        .addRuns(TestPartition.run(0, 1, head.leaseId()))
                        .setInvisibleMs(ms)
                        .setSuspend(true)
                        .build();
                assertThat(p.committed(p.leader.decideChangeInvisible(suspend, p.now)))
                        .containsExactly(0);
            }
            p.leaderChange();
            p.now += 29_999;
            assertThat(receive(LeaseTerms.TERMS_DEFAULT, true).leases()).isEmpty();
            p.now++;
        }
        assertThat(letters()).isEmpty();
    }
}
