package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.transport.net.DiskReport;
import org.junit.jupiter.api.Test;

class StallMeterTest {
    private final StallMeter meter = new StallMeter();

    @Test
    void aBusyDiskIsNotStalled() {
        for (long operation = 1; operation < 200; operation += 2) {
            assertThat(meter.sample(operation, 100)).isEqualTo(DiskReport.NONE);
        }
    }

    @Test
    void aStallIsRememberedForAWindowAndThenForgotten() {
        assertThat(sampleFor(7, 4_100)).isEqualTo(new DiskReport(4_000, 4_000));
        assertThat(sampleFor(0, StallMeter.WINDOW_MILLIS)).isEqualTo(new DiskReport(0, 4_000));
        assertThat(sampleFor(0, StallMeter.WINDOW_MILLIS)).isEqualTo(DiskReport.NONE);
    }

    @Test
    void aPauseOfTheProcessIsNoStall() {
        meter.sample(7, 100);
        assertThat(meter.sample(7, 60_000).stalledMillis()).isLessThan(1_000);
    }

    private DiskReport sampleFor(long operation, long millis) {
        DiskReport report = DiskReport.NONE;
        for (long passed = 0; passed < millis; passed += 100) {
            report = meter.sample(operation, 100);
        }
        return report;
    }
}
