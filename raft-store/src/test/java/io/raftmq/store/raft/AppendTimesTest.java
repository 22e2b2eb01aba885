package io.raftmq.store.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.CopyLag;
import org.junit.jupiter.api.Test;

class AppendTimesTest {
    private static final long SECOND = 1_000_000_000;

    private final AppendTimes times = new AppendTimes(10);

    @Test
    void idleTimeIsNoLagAndEntriesFromBeforeTheStartHaveNoAge() {
        times.logEndsAt(11, 0);
        times.logEndsAt(12, 100 * SECOND);

        assertThat(times.ageMillis(10, 101 * SECOND)).isEqualTo(CopyLag.UNKNOWN);
        assertThat(times.ageMillis(11, 101 * SECOND)).isEqualTo(101_000);
        assertThat(times.ageMillis(12, 101 * SECOND)).isEqualTo(1_000);
        assertThat(times.ageMillis(13, 101 * SECOND)).isZero();
    }

    @Test
    void mergingNeverUnderstatesAnAgeAndKeepsTheWatchedOneExact() {
        long end = 86_400;
        for (long index = 11; index <= end; index++) {
            times.logEndsAt(index, index * SECOND);
            if (index == 50_000) {
                assertThat(times.ageMillis(index, index * SECOND)).isZero();
            }
        }

        assertThat(times.ageMillis(50_000, end * SECOND)).isEqualTo(36_400_000);
        for (long age = 1; age < end - 10; age *= 2) {
            assertThat(times.ageMillis(end - age, end * SECOND)).isBetween(age * 1_000, age * 1_500);
        }
    }
}
