package io.raftmq.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.HealthEvent.Quarantined;
import io.raftmq.chaos.history.HealthEvent.StateMismatch;
import org.junit.jupiter.api.Test;

class ReplicaCheckerTest {
    @Test
    void mismatchesAndUnexplainedQuarantinesAreAnomalies() {
        PlantedHistory history = new PlantedHistory().sent(0);
        assertThat(ReplicaChecker.check(history.events()).clean()).isTrue();
        history.add(nanos -> new StateMismatch(nanos, 2, 1)).add(nanos -> new Quarantined(nanos, 3, "g1-0", "why"));
        assertThat(ReplicaChecker.check(history.events()).count(Kind.DIVERGED)).isEqualTo(2);
    }
}
