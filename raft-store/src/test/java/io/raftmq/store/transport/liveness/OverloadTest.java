package io.raftmq.store.transport.liveness;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.transport.net.NodeAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class OverloadTest {
    private static final NodeAddress A = new NodeAddress("10.0.0.2", 1);
    private static final NodeAddress B = new NodeAddress("10.0.0.3", 1);
    private static final long MILLI = 1_000_000;

    private final Overload overload = new Overload();
    private final Set<NodeAddress> suspects = new HashSet<>();
    private long now = -3_000 * MILLI;

    @BeforeEach
    void bothPeersArePrompt() {
        delays(pings(A, B), 1);
    }

    @Test
    void ordinaryDelaysChangeNoTimeout() {
        delays(overload::onLate, 50, 200, 200);
        delays(pings(A, B), 50, 200, 200);
        assertSlack(0, 0);
    }

    @Test
    void aNodeThatKeepsRunningLateGetsSlackUpToALimit() {
        delays(overload::onLate, 90, 400);
        assertSlack(400, 400);
        delays(overload::onLate, 1_500, 100);
        assertSlack(2_600, 2_600);
        delays(overload::onLate, 7_000, 14_000);
        assertSlack(8_000, 8_000);
    }

    @Test
    void aPauseToleranceIsTheLeastSlackForDetectionOnly() {
        overload.tolerate(2_000 * MILLI);
        pass(100);
        assertSlack(2_000, 0);
        delays(overload::onLate, 1_700, 1_700);
        assertSlack(3_000, 3_000);
    }

    @Test
    void slackEndsFifteenSecondsAfterTheOverload() {
        delays(overload::onLate, 300, 1_200);
        pass(15_000);
        assertSlack(2_000, 2_000);
        pass(100);
        assertSlack(0, 0);
    }

    @Test
    void isolatedPausesAreNoOverload() {
        for (int pause = 0; pause < 5; pause++) {
            delays(overload::onLate, 3_000);
            // The pongs that were held up arrive together.
            for (long millis = 3_000; millis > 0; millis -= 100) {
                pings(A, B).accept(millis * MILLI, now);
            }
            pass(2_500);
            assertSlack(0, 0);
        }
    }

    @Test
    void aPeerThatAloneIsStarvedKeepsItsConnectionAndDelaysNoFailover() {
        delays(pings(A).andThen(votes(A)), 300, 1_200);
        assertSlack(0, 0);
        assertThat(overload.connectionSlackNanos(A, now)).isEqualTo(2_000 * MILLI);
        assertThat(overload.connectionSlackNanos(B, now)).isZero();
    }

    @Test
    void aStarvedPeerCountsOnceTheMajorityNeedsIt() {
        delays(pings(A), 300, 1_200);
        suspects.add(B);
        assertSlack(2_000, 2_000);
        suspects.add(A);
        assertSlack(2_000, 2_000);
        overload.forget(A);
        assertSlack(0, 0);
    }

    @Test
    void aSlowOtherSiteLengthensNoTimeout() {
        overload.ignore(Set.of(A));
        delays(pings(A), 300, 1_200);
        suspects.add(B);

        assertSlack(0, 0);
        assertThat(overload.connectionSlackNanos(A, now)).isEqualTo(2_000 * MILLI);
    }

    @Test
    void slowVotesLengthenElectionsButNotFailureDetection() {
        delays(votes(A).andThen(votes(B)), 300, 1_200);
        assertSlack(0, 2_000);
    }

    @Test
    void slowPeersStayHealthyAndASilentOneIsStillFound() {
        FailureDetector detector = new FailureDetector(
                450 * MILLI, 1_000 * MILLI, new TimeoutScale(() -> 24, overload::detectionSlackNanos), now);
        detector.onUp(A, now);
        for (long roundTrip : List.of(100L, 400L, 800L, 1_500L, 3_000L, 200L, 3_000L)) {
            assertThat(suspectsWithin(detector, roundTrip))
                    .as("%s ms", roundTrip)
                    .isFalse();
            detector.onHeard(A, now);
            pings(A, B).accept(roundTrip * MILLI, now);
        }
        assertThat(detector.pauses(now + 3_000 * MILLI)).isZero();
        assertThat(suspectsWithin(detector, 6_100)).isTrue();
    }

    private boolean suspectsWithin(FailureDetector detector, long millis) {
        for (long waited = 0; waited < millis; waited += 100) {
            pass(100);
            detector.tick(now);
            detector.judge(A, now);
        }
        return detector.isSuspect(A);
    }

    private BiConsumer<Long, Long> pings(NodeAddress... peers) {
        return (delay, at) -> List.of(peers).forEach(peer -> overload.onPing(peer, delay, at));
    }

    private BiConsumer<Long, Long> votes(NodeAddress peer) {
        return (delay, at) -> overload.onVote(peer, delay, at);
    }

    /** One right after the other. */
    private void delays(BiConsumer<Long, Long> source, long... millis) {
        for (long delay : millis) {
            pass(delay);
            source.accept(delay * MILLI, now);
        }
    }

    private void pass(long millis) {
        now += millis * MILLI;
        overload.update(suspects::contains, now);
    }

    private void assertSlack(long detectionMillis, long requestMillis) {
        pass(0);
        assertThat(overload.detectionSlackNanos()).isEqualTo(detectionMillis * MILLI);
        assertThat(overload.requestSlackNanos()).isEqualTo(requestMillis * MILLI);
    }
}
