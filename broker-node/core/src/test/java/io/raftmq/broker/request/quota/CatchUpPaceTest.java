package io.raftmq.broker.request.quota;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.Durations;
import java.util.concurrent.TimeUnit;
import java.util.function.DoubleUnaryOperator;
import org.junit.jupiter.api.Test;

class CatchUpPaceTest {
    private static final int MESSAGES = 1_000;
    private static final long BYTES = 1 << 20;
    private static final double UNTHROTTLED = 200;
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    private long now = 5;
    private double load = 0.5;
    private final Durations sends = new Durations();
    private final CatchUpPace pace = new CatchUpPace(75, () -> load, sends, () -> now);

    @Test
    void nobodyIsHeldBackWhenNobodySends() {
        load = 1;
        assertThat(pause()).isZero();
        pace.sendCame();
        assertThat(pause()).as("the first in a long time").isZero();
        assertThat(pause()).isPositive();
        now += 500 * MS;
        assertThat(pause()).as("half a second after the last send").isZero();
    }

    @Test
    void theProcessorsAreKeptAsBusyAsTheyMayBe() {
        // A machine that is busy to a half with those who send, and to another tenth for each 10 MiB a second that are
        // read.
        double reading = 0;
        for (int look = 0; look < 100; look++) {
            after(100);
            reading = BYTES * 1e9 / Math.max(1, pause());
            load = Math.min(1, 0.5 + reading / (100 << 20));
        }
        assertThat(load).isBetween(0.74, 0.76);
        load = 1;
        after(100);
        assertThat(BYTES * 1e9 / pause()).as("something else came").isLessThan(0.8 * reading);
    }

    @Test
    void readersAreFreeWhileThereIsRoom() {
        load = 0.2;
        for (int look = 0; look < 10; look++) {
            after(100);
            pause();
        }
        assertThat(pause()).isZero();
        after(10_100);
        assertThat(pause()).as("the first after a break").isZero();
        assertThat(pause()).as("the others begin slowly").isEqualTo(125 * MS);
    }

    @Test
    void thoseWhoPauseShareThePace() {
        after(100);
        pause();
        pace.pauses(10 * MS);
        pace.pauses(20 * MS);
        pace.pauses(0);
        assertThat(pause()).as("one of three").isEqualTo(375 * MS);
        after(10);
        assertThat(pause()).as("one of two").isEqualTo(250 * MS);
        after(10);
        assertThat(pause()).as("alone").isEqualTo(125 * MS);
    }

    @Test
    void manyReadersAreFreeWhileThereIsRoom() {
        load = 0.2;
        for (int reader = 0; reader < 20; reader++) {
            pace.pauses(10_000 * MS);
        }
        for (int look = 0; look < 15; look++) {
            after(100);
            pause();
        }
        assertThat(pause()).isZero();
    }

    @Test
    void whoReadsIsFasterThanWhatComes() {
        after(100);
        pause();
        assertThat(pace.pauseNanos(MESSAGES, BYTES, 10)).isEqualTo(125 * MS);
        assertThat(pace.pauseNanos(MESSAGES, BYTES, 5_000)).isEqualTo(50 * MS);
    }

    @Test
    void oneWhoAsksSeldomIsFreeOnceThereIsRoom() {
        load = 0.2;
        for (int answer = 0; answer < 10; answer++) {
            after(1_500);
            pause();
        }
        assertThat(pause()).isZero();
    }

    @Test
    void itCanBeTurnedOff() {
        CatchUpPace off = new CatchUpPace(CatchUpPace.OFF, () -> 1, sends, () -> now);
        off.sendCame();
        assertThat(off.pauseNanos(MESSAGES, BYTES, 0)).isZero();
    }

    @Test
    void anUnknownLoadHoldsNobodyBack() {
        load = -1;
        after(100);
        for (int look = 0; look < 10; look++) {
            after(100);
            pause();
        }
        assertThat(pause()).isZero();
    }

    @Test
    void busyProcessorsDoNotThrottleWhileSendsAreAsFastAsBefore() {
        load = 1;
        sendAlone(4);

        assertThat(readBeside(50, rate -> 4)).isEqualTo(UNTHROTTLED);
    }

    @Test
    void slowSendsThrottleOnIdleProcessors() {
        load = 0;
        sendAlone(4);

        assertThat(readBeside(200, rate -> 4 + rate / 20)).as("at 6.5 ms").isBetween(48.0, 52.0);
        assertThat(readBeside(10_000, rate -> 4 + rate / 20))
                .as("the baseline does not creep up")
                .isLessThan(65);
    }

    @Test
    void aReaderThatCameBeforeTheSendsGetsABaselineAtTheSlowestPace() {
        pace.limit(CatchUpPace.BY_LATENCY);

        assertThat(readBeside(5, rate -> 4 + rate / 20)).isEqualTo(8);
        assertThat(readBeside(200, rate -> 4 + rate / 20)).isBetween(48.0, 80.0);
    }

    @Test
    void theBaselineFollowsTheProducersOwnLoad() {
        sendAlone(4);

        assertThat(readBeside(100, rate -> 40)).isEqualTo(UNTHROTTLED);
        assertThat(readBeside(1_000, rate -> 4 + rate / 20)).isLessThan(65);
    }

    @Test
    void sendsThatAreAllRefusedDoNotThrottle() {
        sendAlone(4);
        for (int look = 0; look < 100; look++) {
            after(100);
            pause();
        }

        assertThat(pause()).isZero();
    }

    private void sendAlone(int latencyMs) {
        pace.limit(CatchUpPace.BY_LATENCY);
        for (int look = 0; look < 20; look++) {
            sends.add(latencyMs * MS);
            after(100);
        }
    }

    /** Returns the last read rate, in MiB/s. */
    private double readBeside(int looks, DoubleUnaryOperator latencyMsAtRate) {
        double rate = 0;
        for (int look = 0; look < looks; look++) {
            after(100);
            rate = Math.min(UNTHROTTLED, 1e9 / pause());
            sends.add((long) (latencyMsAtRate.applyAsDouble(rate) * MS));
        }
        return rate;
    }

    private void after(long millis) {
        now += millis * MS;
        pace.sendCame();
    }

    private long pause() {
        return pace.pauseNanos(MESSAGES, BYTES, 0);
    }
}
