package io.raftmq.broker.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DamagedObjectsTest {
    @Test
    void theNewestHundredAreKeptForADay() {
        AtomicLong nanos = new AtomicLong();
        DamagedObjects damaged = new DamagedObjects(nanos::get);
        for (int i = 0; i <= 100; i++) {
            damaged.add("k" + i, 5, 5);
        }
        assertThat(damaged.recent()).hasSize(100).doesNotContain("k0");
        nanos.set(1);
        damaged.add("k1", 5, 5);
        damaged.readIntact("k1", 1, 4);
        nanos.set(TimeUnit.DAYS.toNanos(1));
        assertThat(damaged.recent()).containsExactly("k1");
        damaged.readIntact("k1", 5, 9);
        assertThat(damaged.recent()).isEmpty();
    }
}
