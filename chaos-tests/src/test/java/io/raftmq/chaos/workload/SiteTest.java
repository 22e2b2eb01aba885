package io.raftmq.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class SiteTest {
    private static Duration surelyHeld(boolean clocksDiffer) {
        return new Site("", "", "", "", 1, 0, 1, 1, clocksDiffer).surelyHeld(Duration.ofSeconds(3));
    }

    @Test
    void leasesMayEndEarlierWhereClocksDiffer() {
        assertThat(surelyHeld(false)).isEqualTo(Duration.ofSeconds(3).minus(Site.SLACK));
        assertThat(surelyHeld(true))
                .isEqualTo(Duration.ofSeconds(3).multipliedBy(15).dividedBy(16).minus(Site.SLACK));
    }
}
