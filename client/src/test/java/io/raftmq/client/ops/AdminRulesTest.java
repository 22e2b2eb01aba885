package io.raftmq.client.ops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.RetryPolicy;
import io.raftmq.client.StartFrom;
import io.raftmq.client.settings.SettingSyntax;
import io.raftmq.client.wire.text.Times;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class AdminRulesTest {
    @Test
    void aNumberIsAnOffsetOnlyWithAPartition() {
        assertThat(position("1769860800000", 2)).isEqualTo(new Position(2, null, 1769860800000L));
        assertThat(position("1769860800000", null).start())
                .isEqualTo(StartFrom.time(Instant.ofEpochMilli(1769860800000L)));
        assertThat(position("Earliest", 2).start()).isEqualTo(StartFrom.earliest());
        assertThatThrownBy(() -> position("17", null)).hasMessageEndingWith("(an offset needs --partition)");
        assertThatThrownBy(() -> position("9".repeat(20), 0)).hasMessageContaining("is not an offset");
    }

    @Test
    void bothTextsOfARetryPolicyReadBack() {
        for (String text : List.of("10s", "1s,5s,1m", "1s*2.0..10m", "rocketmq")) {
            RetryPolicy policy = SettingSyntax.retryPolicy(text);
            assertThat(SettingSyntax.shortText(policy)).isEqualTo(text);
            assertThat(SettingSyntax.retryPolicy(SettingSyntax.stableText(policy)))
                    .isEqualTo(policy);
        }
        assertThatThrownBy(() -> SettingSyntax.retryPolicy("1s*x..1m"))
                .hasMessageContaining("not a valid retry policy");
    }

    @Test
    void aSmallRetentionSizeNeedsAUnitEvenAmongSpaces() {
        assertThatThrownBy(() -> SettingSyntax.retentionBytes(" 10 ")).hasMessageContaining("has no unit");
        assertThat(SettingSyntax.retentionBytes("10B")).isEqualTo(10);
    }

    private static Position position(String text, Integer partition) {
        return Position.parse(text, partition, Times::parse, "--%s");
    }
}
