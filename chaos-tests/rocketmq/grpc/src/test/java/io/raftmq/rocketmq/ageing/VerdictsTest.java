package io.raftmq.rocketmq.ageing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.IntToDoubleFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class VerdictsTest {
    private final Report report = new Report();

    private void samples(Resource resource, String where, IntToDoubleFunction series) {
        IntStream.range(0, 60).mapToDouble(series).forEach(value -> report.add(resource, where, value));
    }

    @Test
    void steadyGrowthOnOneNodeFailsButAPlateauDoesNot() {
        for (Resource resource : Resource.values()) {
            samples(resource, "plateau", i -> 100 + 5 * Math.min(i, 20));
            samples(resource, "leak", i -> 100 + 5 * i);
        }
        assertThat(report.failures()).hasSize(Resource.values().length).allMatch(label -> label.endsWith("leak"));
    }

    @Test
    void aSawtoothPassesUnlessItsFloorRises() {
        samples(Resource.STATE, "level", i -> 10 + 4 * (i % 7));
        samples(Resource.STATE, "rising", i -> 10 + 4 * (i % 7) + i);
        assertThat(report.failures()).containsExactly("RocksDB, MiB, rising");
    }

    @Test
    void everyFlowMustKeepFourFifthsOfItsFirstRate() {
        Map.of("kept", List.of(100, 10, 80), "slowed", List.of(100, 79, 79), "dead", List.of(0, 0, 0))
                .forEach((flow, rates) -> rates.forEach(rate -> report.addRate(flow, rate)));
        assertThat(report.failures()).containsExactlyInAnyOrder("slowed", "dead");
        assertThat(report.table())
                .containsPattern("kept +100.0 +10.0 +80.0 +ok")
                .containsPattern("slowed.*FAILED");
    }

    @Test
    void onlyAcknowledgedMessagesWithoutASuccessfulAttemptAreMissing() throws Exception {
        Flow flow = new Flow("f");
        flow.send(body -> assertThat(flow.process(body)).isFalse());
        flow.send(body -> List.of(body, body).forEach(flow::process));
        flow.send(lost -> {});
        flow.send(body -> {
            throw new IOException("refused");
        });
        assertThat(flow.missing()).containsExactly("f-0", "f-2");
        assertThat(flow.processed()).isEqualTo(1);
    }
}
