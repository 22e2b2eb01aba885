package io.raftmq.broker.request.quota;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class PauseTest {
    private static final long MS = TimeUnit.MILLISECONDS.toNanos(1);

    @Test
    void whatIsSoonDueComesWhole() {
        assertThat(Pause.before(10, first -> 0)).isEqualTo(new Pause(0, 10));
        assertThat(Pause.before(5, first -> first * 25 * MS)).isEqualTo(new Pause(125 * MS, 5));
    }

    @Test
    void aLongPauseIsShortenedWithItsAnswer() {
        assertThat(Pause.before(10, first -> first * 50 * MS)).isEqualTo(new Pause(100 * MS, 2));
    }

    @Test
    void oneBatchComesHoweverLargeItIsAndIsWaitedForInFull() {
        assertThat(Pause.before(100, first -> (600 + first) * MS)).isEqualTo(new Pause(601 * MS, 1));
    }
}
