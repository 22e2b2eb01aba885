package io.raftmq.broker.monitor.stats;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.Durations;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class HostProbeTest {
    private final Durations writes = new Durations();
    private final HostProbe probe = new HostProbe(writes, 0);

    private void write(int count, long millis) {
        for (int i = 0; i < count; i++) {
            writes.add(Duration.ofMillis(millis).toNanos());
        }
    }

    @Test
    void slowWritesCountAboveOnePercentAndAreForgotten() {
        assertThat(probe.read(0).getLogWriteP99Micros()).isZero();
        write(99, 3);
        write(1, 200);
        assertThat(probe.read(0).getLogWriteP99Micros()).isEqualTo(2_000);
        write(1, 200);
        assertThat(probe.read(Duration.ofMinutes(5).toNanos()).getLogWriteP99Micros())
                .isEqualTo(128_000);
        write(7, 3);
        var later = probe.read(Duration.ofMinutes(10).toNanos());
        assertThat(later.getLogWrites()).isEqualTo(7);
        assertThat(later.getLogWriteP99Micros()).isEqualTo(2_000);
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void countsFileDescriptors() {
        var host = probe.read(0);
        assertThat(host.getOpenFiles()).isBetween(3L, host.getMaxOpenFiles());
    }
}
