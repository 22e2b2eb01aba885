package io.raftmq.store.commitlog.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

final class ReadAdmissionTest {
    private static final long RECORD = 4096;
    private static final long UNREAD = 8192;
    private static final long OTHER = 12288;

    /** Monotonic time may have any sign, and overflows here. */
    private long now = Long.MAX_VALUE - Duration.ofSeconds(5).toNanos();

    private final ReadAdmission admission = new ReadAdmission(() -> now);

    @Test
    void whatIsWantedOftenIsAdmitted() {
        for (int read = 0; read < ReadAdmission.MOST_READS; read++) {
            assertThat(admission.admits(RECORD)).isFalse();
            read(RECORD, 1, 0);
        }

        assertThat(admission.admits(RECORD)).isTrue();
        assertThat(admission.admits(UNREAD)).isFalse();
    }

    @Test
    void aDiskThatReadsLessThanHalfOfTheTimeIsAskedAgain() {
        read(RECORD, 1, 0);
        readOthersForAMinute(4, 6);

        assertThat(admission.admits(RECORD)).isFalse();
    }

    @Test
    void aBusierOneOnlyForWhatNobodyHasRead() {
        read(RECORD, 1, 0);
        readOthersForAMinute(6, 4);

        assertThat(admission.admits(RECORD)).isTrue();
        assertThat(admission.admits(UNREAD)).isFalse();
    }

    @Test
    void aDiskThatWasBusyForLongHasTimeAgainAfterASecond() {
        read(RECORD, 1, 0);
        readOthersForAMinute(10, 0);
        now += Duration.ofSeconds(1).toNanos();

        assertThat(admission.admits(RECORD)).isFalse();
    }

    @Test
    void aLongRestIsNotSavedUp() {
        read(RECORD, 1, 300_000);
        read(OTHER, 1_500, 0);

        assertThat(admission.admits(RECORD)).isTrue();
    }

    @Test
    void whatTheCacheGotIsLeftToItUntilItMayBeGoneFromThere() {
        admission.admitted(RECORD);
        read(RECORD, 1, 0); // was under way
        assertThat(admission.admits(RECORD)).isTrue();

        now += Duration.ofMinutes(10).toNanos();
        assertThat(admission.admits(RECORD)).isFalse();
    }

    @Test
    void readsThatOverlapCountOnce() {
        long since = now;
        read(RECORD, 500, 0);
        for (int thread = 0; thread < 8; thread++) {
            admission.readPast(OTHER, since);
        }

        assertThat(admission.admits(RECORD)).isFalse();
    }

    private void readOthersForAMinute(int readMs, int restMs) {
        for (int ms = 0; ms < 60_000; ms += readMs + restMs) {
            read(OTHER, readMs, restMs);
        }
    }

    private void read(long position, int readMs, int restMs) {
        long since = now;
        now += Duration.ofMillis(readMs).toNanos();
        admission.readPast(position, since);
        now += Duration.ofMillis(restMs).toNanos();
    }
}
