package io.raftmq.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.HealthEvent.Placement;
import io.raftmq.chaos.history.HealthEvent.Sampled;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.Stamp;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Five nodes, partition 0 on nodes 1 to 3, a bound of ten seconds. */
class LivenessCheckerTest {
    private static final Set<Integer> ALL = Set.of(1, 2, 3, 4, 5);

    private long now;
    private final History sends = new History(10_000, () -> now, 0);
    private final History health = new History(10_000, () -> now, 0);
    private long sequence;
    private Set<Integer> healthy = ALL;
    private Set<Integer> responsive = ALL;
    private Set<Integer> started = ALL;
    private Set<Integer> targets = Set.of();
    private double speed = 1;

    private Stamp send(int partition) {
        Stamp stamp = new Stamp(0, sequence++);
        sends.sendInvoked(stamp, partition);
        return stamp;
    }

    private void sampleAfter(int seconds) {
        now += Duration.ofSeconds(seconds).toNanos();
        Placement placement = new Placement("t", 0, Set.of(1, 2, 3), targets, started);
        health.add(nanos -> new Sampled(nanos, speed, healthy, responsive, ALL, List.of(placement)));
        now++;
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            sampleAfter(1);
        }
    }

    private Findings findings() {
        return LivenessChecker.check("t", sends.events(), health.events(), Duration.ofSeconds(10));
    }

    private long outages() {
        return findings().count(Kind.UNAVAILABLE);
    }

    @Test
    void aBareMajorityMustServeWithinTheBound() {
        healthy = Set.of(1, 3, 4, 5);
        send(0);
        pass(10);
        assertThat(outages()).isZero();
        pass(50);
        assertThat(outages()).isOne();
        assertThat(findings().toString()).contains("partition 0 of t", "voters are [1, 2, 3]", "[1, 3, 4, 5]");
    }

    @Test
    void anOutageCountsAlthoughItEnded() {
        for (int i = 0; i < 2; i++) {
            Stamp stamp = send(0);
            pass(15);
            sends.sendAcknowledged(stamp, 0, i);
        }
        assertThat(outages()).isEqualTo(2);
    }

    @Test
    void shortOutagesDoNotAddUp() {
        send(0);
        for (int i = 0; i < 10; i++) {
            pass(8);
            sends.sendAcknowledged(send(0), 0, i);
        }
        assertThat(outages()).isZero();
    }

    @Test
    void anotherPartitionsAcknowledgementsDoNotHelp() {
        send(0);
        for (int i = 0; i < 20; i++) {
            sends.sendAcknowledged(send(1), 1, i);
            pass(1);
        }
        assertThat(outages()).isOne();
    }

    @Test
    void refusingAtOnceIsNotServing() {
        for (int i = 0; i < 20; i++) {
            sends.sendRefused(send(0), "NOT_LEADER");
            pass(1);
        }
        assertThat(outages()).isOne();
    }

    @Test
    void aPartitionThatNobodySendsToIsNotJudged() {
        sends.sendUnknown(send(0), "TIMED_OUT");
        pass(60);
        assertThat(outages()).isZero();
    }

    @Test
    void aMinorityNeedNotServeAndAReturningMajorityGetsTheWholeBound() {
        send(0);
        pass(9);
        healthy = Set.of(1, 4, 5);
        pass(60);
        healthy = ALL;
        pass(9);
        assertThat(outages()).isZero();
    }

    @Test
    void aMoveNeedsAMajorityOfItsTargetsToo() {
        targets = Set.of(1, 4, 5);
        healthy = Set.of(1, 2, 3);
        send(0);
        pass(60);
        assertThat(outages()).isZero();
        healthy = Set.of(1, 2, 4);
        pass(12);
        assertThat(outages()).isOne();
    }

    @Test
    void theMetadataGroupNeedsItsMajorityToo() {
        healthy = Set.of(1, 2);
        send(0);
        pass(60);
        assertThat(outages()).isZero();
    }

    @Test
    void aSlowStartIsNotCharged() {
        started = Set.of(1);
        send(0);
        pass(60);
        assertThat(outages()).isZero();
    }

    @Test
    void nodesThatAnswerLateNowAndThenDelayTheVerdictAndDoNotPreventIt() {
        send(0);
        for (int i = 0; i < 4; i++) {
            assertThat(outages()).isZero();
            responsive = Set.of(1);
            pass(20);
            responsive = ALL;
            pass(4);
        }
        assertThat(outages()).isOne();
    }

    @Test
    void aPauseOfTheWholeMachineIsNotCharged() {
        send(0);
        pass(2);
        sampleAfter(600);
        pass(2);
        assertThat(outages()).isZero();
    }

    @Test
    void anOverloadedMachineGetsLongerAndNotForEver() {
        speed = 0.1;
        send(0);
        pass(90);
        assertThat(outages()).isZero();
        pass(20);
        assertThat(outages()).isOne();
    }
}
