package io.raftmq.broker.replica.backlog;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.PartitionLags;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TopicLagsTest {
    private final TopicLags lags = new TopicLags();

    @Test
    void eachGroupIsSummedOverThePartitions() {
        lags.put(report(0, 1, Map.of("even", 6L, "skewed", 10L)), 0);
        lags.put(report(1, 1, Map.of("even", 6L)), 0);
        assertThat(lags.above(10)).containsExactly(TopicLags.lag(Map.entry("even", 12L)));
        lags.put(report(1, 1, Map.of()), 0);
        assertThat(lags.worstAbove(10)).isNull();
        assertThat(lags.worstAbove(9).getGroup()).isEqualTo("skewed");
        lags.put(report(1, 1, Map.of("even", 5L)), 0);
        assertThat(lags.worstAbove(10).getGroup()).isEqualTo("even");
    }

    @Test
    void aReportCountsUntilItExpiresAndADeposedLeaderCannotReplaceIt() {
        lags.put(report(0, 2, Map.of("g", 6L)), 0);
        lags.put(report(0, 1, Map.of()), 1);
        lags.expire(TopicLags.KEPT_NANOS);
        assertThat(lags.worstAbove(0).getLag()).isEqualTo(6);
        lags.expire(TopicLags.KEPT_NANOS + 1);
        assertThat(lags.worstAbove(0)).isNull();
    }

    private static PartitionLags report(int partition, long term, Map<String, Long> groups) {
        return PartitionLags.newBuilder()
                .setPartition(partition)
                .setTerm(term)
                .addAllGroups(groups.entrySet().stream().map(TopicLags::lag).toList())
                .build();
    }
}
