package io.raftmq.broker.replica.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class FailedReplicasTest {
    private static final GroupId ID = new GroupId(1, 0);

    private final Quarantine quarantine = new Quarantine(1, () -> List.of(ID), () -> MetadataImage.EMPTY);
    private long seconds;

    @Test
    void onlyACorruptReplicaIsReportedForARebuild() {
        quarantine.failures().add(ID, "a bug", 0);
        assertThat(quarantine.holds(ID)).isTrue();
        assertThat(quarantine.reasons().get(ID)).contains("a bug").doesNotContain("damaged", "corrupt");
        assertThat(quarantine.damaged()).isEmpty();
        assertThat(quarantine.isWorthless(ID)).isFalse();

        quarantine.add(ID, "the vote is damaged");
        quarantine.failures().takeDue(Long.MAX_VALUE);
        assertThat(quarantine.holds(ID)).isTrue();
        assertThat(quarantine.damaged()).containsExactly(ID);
    }

    @Test
    void restartsBackOffUntilOneLasts() {
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            delays.add(failAndAwaitRestart());
        }
        assertThat(delays).containsExactly(5L, 10L, 20L, 40L, 80L, 160L, 300L, 300L);

        seconds += 301;
        assertThat(quarantine.failures().takeDue(nanos())).isEmpty();
        assertThat(failAndAwaitRestart()).isEqualTo(5);
    }

    private long failAndAwaitRestart() {
        long failedAt = seconds;
        quarantine.failures().add(ID, "a bug", nanos());
        while (quarantine.failures().takeDue(nanos()).isEmpty()) {
            seconds++;
        }
        assertThat(quarantine.holds(ID)).isFalse();
        return seconds - failedAt;
    }

    private long nanos() {
        return TimeUnit.SECONDS.toNanos(seconds);
    }
}
