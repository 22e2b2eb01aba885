package io.raftmq.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.checker.Anomaly.Family;
import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.Event.Restless;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RestCheckerTest {
    private final PlantedHistory history = new PlantedHistory();

    @Test
    void acceptsAHistoryThatCameToRest() {
        assertThat(RestChecker.check(history.sent(0).drained(0).events()).clean())
                .isTrue();
    }

    @Test
    void whatDoesNotComeToRestIsStuckAndNotLost() {
        history.add(nanos -> new Restless(nanos, "3 messages are outstanding"));
        Findings findings = RestChecker.check(history.events());
        assertThat(findings.count(Kind.STUCK)).isOne();
        assertThat(findings.count(Family.LOST)).isZero();
    }

    @Test
    void aGroupThatStillLagsHasLostNothing() {
        history.sent(0).add(nanos -> new Restless(nanos, "the group's lag is 1"));
        List<Event> events = history.events();
        assertThat(List.of(
                        SharedGroupChecker.check(events, 1),
                        StreamChecker.check(events),
                        LaneChecker.check(events),
                        BurialChecker.check(events, 3, 1)))
                .extracting(Findings::counts)
                .containsOnly(Map.of(Kind.STUCK, 1L));
    }

    @Test
    void onlyAMissingMessageCountsAsLost() {
        assertThat(Kind.values())
                .filteredOn(kind -> kind.family() == Family.LOST)
                .containsExactly(Kind.LOST);
    }
}
