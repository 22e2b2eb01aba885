package io.raftmq.chaos.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.checker.Anomaly.Kind;
import io.raftmq.chaos.history.Stamp;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PromotionCheckerTest {
    private final PlantedLog log = new PlantedLog().sends(30);
    private final List<Stamp> first = log.partitions.get(0);

    @Test
    void aSuffixBeyondTheReportedPointMayBeLost() {
        first.subList(6, first.size()).clear();
        assertThat(anomalies(5)).isEmpty();
    }

    @Test
    void theMessageAtTheReportedPointMayNot() {
        first.subList(5, first.size()).clear();
        assertThat(anomalies(5)).isEqualTo(Map.of(Kind.LOST, 1L));
    }

    @Test
    void whatIsKeptBeyondThePointHasNoGap() {
        first.remove(8);
        assertThat(anomalies(5)).containsEntry(Kind.LOST, 1L);
    }

    @Test
    void whatIsKeptBeyondThePointKeepsItsOffsets() {
        Collections.swap(first, 8, 9);
        assertThat(anomalies(5)).containsKey(Kind.OFFSET_MISMATCH);
    }

    @Test
    void aPartitionThatTheReportOmitsMayLoseNothing() {
        log.partitions.get(1).clear();
        assertThat(anomalies(5)).containsOnlyKeys(Kind.LOST);
    }

    private Map<Kind, Long> anomalies(long lastCertain) {
        return PromotionChecker.check(log.read(PlantedLog.DRAIN).events(), PlantedLog.DRAIN, Map.of(0, lastCertain))
                .counts();
    }
}
