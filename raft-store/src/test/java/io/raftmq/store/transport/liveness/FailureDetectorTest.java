package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.transport.liveness.FailureDetector.Change;
import io.raftmq.store.transport.net.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailureDetectorTest {
    private static final NodeAddress SELF = new NodeAddress("10.0.0.1", 1);
    private static final NodeAddress A = new NodeAddress("10.0.0.2", 1);
    private static final NodeAddress B = new NodeAddress("10.0.0.3", 1);
    private static final NodeAddress C = new NodeAddress("10.0.0.4", 1);

    private static final long MILLI = 1_000_000;
    private static final long DAY = 86_400_000;

    private int replicas;
    private final FailureDetector detector =
            new FailureDetector(450, 1_000, new TimeoutScale(() -> replicas, () -> 0), 0);

    @Test
    void knowsNothingAgainstAStranger() {
        assertThat(detector.isSuspect(A)).isFalse();
    }

    @Test
    void suspectsAPeerWhenItsLastConnectionBreaks() {
        detector.onUp(A, 0);
        detector.onUp(A, 0);
        assertThat(detector.onDown(A)).isEmpty();
        assertThat(detector.onDown(A)).containsExactly(new Change(A, true));
        assertThat(detector.onUp(A, 50)).containsExactly(new Change(A, false));
    }

    @Test
    void suspectsASilentPeerUntilItIsHeard() {
        detector.onUp(A, 0);
        detector.onHeard(A, 100);
        assertThat(judgeRegularly(100, 550)).isEmpty();
        assertThat(detector.judge(A, 551)).containsExactly(new Change(A, true));
        assertThat(detector.judge(A, 600)).isEmpty();
        assertThat(detector.onHeard(A, 601)).containsExactly(new Change(A, false));
        assertThat(detector.isSuspect(A)).isFalse();
    }

    @Test
    void aPeerInTheOtherSiteMayBeSilentForLonger() {
        detector.onUp(A, 0);
        for (long now = 100; now <= 3_400; now += 100) {
            assertThat(detector.judge(A, now, 3_000)).isEmpty();
        }
        assertThat(detector.judge(A, 3_500, 3_000)).containsExactly(new Change(A, true));
    }

    @Test
    void givesAWatchedPeerTheUsualTimeToBeHeard() {
        detector.watch(A, 100);
        assertThat(judgeRegularly(100, 500)).isEmpty();
        assertThat(detector.judge(A, 600)).containsExactly(new Change(A, true));
    }

    @Test
    void aPeerThatWasNotPingedBecauseTheLoopWasBusyGetsTimeToAnswer() {
        detector.onUp(A, 0);
        assertThat(detector.judge(A, 900)).isEmpty();
        assertThat(judgeRegularly(900, 1_125)).isEmpty();
        assertThat(detector.judge(A, 1_126)).containsExactly(new Change(A, true));
    }

    @Test
    void aLoopThatIsAlwaysLateStillFindsASilentPeer() {
        detector.onUp(A, 0);
        assertThat(detector.judge(A, 900)).isEmpty();
        assertThat(detector.judge(A, 1_800)).isEmpty();
        assertThat(detector.judge(A, 2_700)).containsExactly(new Change(A, true));
    }

    @Test
    void aPeerThatIsHeardStaysHealthyWhileItsTurnWaitsInTheLoopsQueue() {
        detector.onUp(A, 0);
        for (long now = 400; now <= 3_000; now += 400) {
            detector.onHeard(A, now);
            assertThat(detector.tick(now + 1)).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource({"500, 450", "1000, 900", "5000, 4500", "50000, 4500"})
    void aNodeWithManyReplicasToleratesLongerSilencesAndPauses(int running, long silence) {
        replicas = running;
        detector.onUp(A, 0);
        assertThat(judgeRegularly(0, silence)).isEmpty();
        assertThat(detector.judge(A, silence + 1)).containsExactly(new Change(A, true));
        assertThat(detector.pauses(silence)).isZero();
        assertThat(detector.pauses(silence + 1)).isOne();

        detector.onHeard(A, silence + 1);
        assertThat(detector.onDown(A))
                .as("a broken connection needs no timeout")
                .containsExactly(new Change(A, true));
    }

    /** Judges A every 100 ns, and at {@code to}. */
    private List<Change> judgeRegularly(long from, long to) {
        List<Change> changes = new ArrayList<>();
        for (long now = from; now < to; now += 100) {
            changes.addAll(detector.judge(A, now));
        }
        changes.addAll(detector.judge(A, to));
        return changes;
    }

    @Test
    void afterItsOwnPauseAPeerHasTheUsualTimeToBeHeard() {
        detector.onUp(A, 0);
        detector.tick(100);

        assertThat(detector.pauses(5_000)).isOne();
        assertThat(detector.tick(5_001)).isEmpty();
        assertThat(detector.pauses(5_002)).isOne();
        assertThat(judgeRegularly(5_002, 5_450)).isEmpty();
        assertThat(detector.judge(A, 5_451)).containsExactly(new Change(A, true));
    }

    @Test
    void aReaderThatWasHeldUpTakesNoPeerForSilentAndForgetsWhatItKnewAfterAWhile() {
        detector.onUp(A, 0);
        assertThat(detector.tick(400)).isEmpty();
        assertThat(detector.tick(800)).isEmpty();
        assertThat(detector.tick(1_000)).isEmpty();
        assertThat(detector.onHeard(A, 1_000)).isEmpty();
        assertThat(detector.judge(A, 1_000)).isEmpty();
        assertThat(detector.tick(1_450)).isEmpty();
        assertThat(detector.tick(1_900)).isEmpty();
        assertThat(detector.tick(2_001)).containsExactly(new Change(A, true));
        assertThat(detector.onHeard(A, 2_100)).containsExactly(new Change(A, false));
    }

    @Test
    void takesTheMedianOfTheClocks() {
        for (NodeAddress peer : List.of(A, B, C)) {
            detector.onUp(peer, 0);
        }
        long roundTrip = 2 * MILLI;
        detector.onClock(A, roundTrip, 1_000 + DAY, 7 * MILLI);
        detector.onClock(B, roundTrip, 1_009, 7 * MILLI);
        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 1_000, 7 * MILLI, 0))
                .isEqualTo(1_010);
        assertThat(detector.medianClockMillis(List.of(SELF, A), SELF, 1_000, 7 * MILLI, 0))
                .isEqualTo(1_000);
        assertThat(detector.medianClockMillis(List.of(SELF, A), SELF, 1_000, 7 * MILLI, 2_000))
                .as("where two disagree neither draws the group's time")
                .isEqualTo(2_000);
        assertThat(detector.medianClockMillis(List.of(C), SELF, 1_000, 7 * MILLI, 0))
                .isEqualTo(1_000);
    }

    @Test
    void aNodeWhoseOwnClockIsSetAfterItHeardTheOthersIsOutvotedAllTheSame() {
        for (NodeAddress peer : List.of(A, B)) {
            detector.onUp(peer, 0);
            detector.onClock(peer, 0, 5_000, 0);
        }
        for (long jump : List.of(DAY, -DAY)) {
            assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 5_060 + jump, 60 * MILLI, 0))
                    .isEqualTo(5_060);
        }
    }

    @Test
    void aSuspectsLastClockDoesNotMakeAMajorityWithAWrongOne() {
        for (NodeAddress peer : List.of(A, B)) {
            detector.onUp(peer, 0);
        }
        detector.onClock(A, 0, 5_000, 0);
        detector.onClock(B, 0, 5_000 + DAY, 0);
        detector.onDown(B);

        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 5_000 + DAY, 0, 5_000))
                .isEqualTo(5_000);
        detector.onUp(B, 0);
        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 5_000 + DAY, 0, 5_000))
                .as("until it tells its clock again")
                .isEqualTo(5_000);
        detector.onClock(B, 0, 5_000 + DAY, 0);
        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 5_000 + DAY, 0, 5_000))
                .isEqualTo(5_000 + DAY);
    }

    @Test
    void aSuspectsLastClockBreaksATieForAGroupThatHasNoTimeYet() {
        for (NodeAddress peer : List.of(A, B)) {
            detector.onUp(peer, 0);
            detector.onClock(peer, 0, 2 * DAY, 0);
        }
        detector.onDown(B);

        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, DAY, 0, 0))
                .isEqualTo(2 * DAY);
    }

    @Test
    void suspectsStillOutvoteANodeThatIsCutOff() {
        for (NodeAddress peer : List.of(A, B)) {
            detector.onUp(peer, 0);
            detector.onClock(peer, 0, 5_000, 0);
            detector.onDown(peer);
        }

        for (long near : List.of(5_000L, 5_000 + DAY)) {
            assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 5_000 + DAY, 0, near))
                    .isEqualTo(5_000);
        }
    }

    /** A busy peer reads its clock late in the round trip, and so seems to be ahead. Timers would fire early by that. */
    @Test
    void aDifferenceThatTheRoundTripCanExplainIsNone() {
        for (NodeAddress peer : List.of(A, B)) {
            detector.onUp(peer, 0);
            detector.onClock(peer, 200 * MILLI, 5_000, 0);
        }

        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 5_000, 0, 0))
                .isEqualTo(5_000);
        assertThat(detector.medianClockMillis(List.of(SELF, A, B), SELF, 4_900, 0, 0))
                .as("a peer cannot have read its clock after the response came")
                .isEqualTo(5_100);
    }

    @Test
    void prefersAClockComparisonWithAShortRoundTripAndForgetsItInTime() {
        detector.onUp(A, 0);
        detector.onClock(A, MILLI, 1_100, 0);
        detector.onClock(A, 100 * MILLI, 1_500, 0);
        assertThat(detector.medianClockMillis(List.of(A), SELF, 1_000, 0, 0)).isEqualTo(1_100);
        for (int i = 0; i < 50; i++) {
            detector.onClock(A, 100 * MILLI, 1_500, 0);
        }
        assertThat(detector.medianClockMillis(List.of(A), SELF, 1_000, 0, 0)).isEqualTo(1_550);
    }
}
