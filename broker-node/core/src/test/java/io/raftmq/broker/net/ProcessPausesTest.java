package io.raftmq.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProcessPausesTest {
    private long now = -5;
    private final CompletableFuture<Boolean> socketsRead = new CompletableFuture<>();
    private final ProcessPauses pauses = new ProcessPauses(() -> now, () -> socketsRead);

    @Test
    void aSlowStartIsNoPause() {
        freeze(60_000);
        assertThat(pauses.isResuming()).isFalse();
        run(100, 0);
        assertThat(pauses.isResuming()).isFalse();
    }

    @Test
    void aClientThatLeavesAtOnceHasNotGivenUp() {
        long arrived = now;
        run(500, 0);
        assertThat(pauses.isGivenUp(arrived, false)).isFalse();
        run(1_000, 0);
        assertThat(pauses.isGivenUp(arrived, false)).isTrue();
        assertThat(pauses.isGivenUp(arrived, true)).isFalse();
    }

    @Test
    void aPauseIsNoticedBeforeTheNextTickAndCoversWhatTheSocketsHeld() {
        run(100, 0);
        freeze(10_000);
        long buffered = now;
        assertThat(pauses.isResuming()).isTrue();
        assertThat(pauses.isGivenUp(buffered, false)).isTrue();

        socketsRead.complete(true);
        run(100, 0);
        assertThat(pauses.isResuming()).isFalse();
        assertThat(pauses.mayHaveTimedOut(buffered)).isTrue();
        assertThat(pauses.mayHaveTimedOut(now)).isFalse();
        assertThat(pauses.isGivenUp(now, false)).as("retransmitted").isTrue();
        run(10_000, 0);
        assertThat(pauses.isGivenUp(now, false)).isFalse();
    }

    @Test
    void anOverloadedNodeKeepsTheSendsOfConnectedClientsLonger() {
        run(100, 4_000);
        freeze(6_000);
        assertThat(pauses.mayHaveTimedOut(now)).isFalse();
        assertThat(pauses.isGivenUp(now, false)).isTrue();
    }

    private void run(int ms, int slackMs) {
        for (int passed = 0; passed < ms; passed += 100) {
            freeze(100);
            pauses.tick(slackMs);
        }
    }

    private void freeze(int ms) {
        now += TimeUnit.MILLISECONDS.toNanos(ms);
    }
}
