package io.raftmq.chaos.tier;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChunkKeyTest {
    @Test
    void aChainInAnyOrderHasNoAnomaly() {
        assertThat(anomaliesWith("13-13-cc")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"10-11-cc, overlap", "10-12-cc, overlap", "14-15-cc, gap", "13-13-cc-1.tmp, not a chunk"})
    void orphansAndGapsAreFound(String object, String anomaly) {
        assertThat(anomaliesWith(object)).singleElement().asString().startsWith(anomaly);
    }

    private static List<String> anomaliesWith(String object) {
        return ChunkKey.anomalies(Stream.of("10-12-bb", object, "2-9-aa")
                .map(name -> "7-0/origin/log-" + name)
                .toList());
    }
}
