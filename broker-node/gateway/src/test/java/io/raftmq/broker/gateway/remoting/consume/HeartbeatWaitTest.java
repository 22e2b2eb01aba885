package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class HeartbeatWaitTest {
    private static final int NEVER = Integer.MAX_VALUE;

    private long nowMs;
    private final HeartbeatWait wait = new HeartbeatWait(() -> TimeUnit.MILLISECONDS.toNanos(nowMs));

    @Test
    void endsWithTheHeartbeat() {
        assertThat(waited("a", "g", 0)).isZero();
        assertThat(waited("a", "g", 200)).isEqualTo(200);
    }

    @Test
    void eachConnectionWaitsOnceForEachGroup() {
        assertThat(waited("a", "g", NEVER)).isEqualTo(HeartbeatWait.WAIT_MS);
        assertThat(waited("a", "h", NEVER)).isEqualTo(HeartbeatWait.WAIT_MS);
        assertThat(waited("a", "g", NEVER) + waited("a", "h", NEVER)).isZero();
        assertThat(waited("b", "g", 200)).as("a consumer after a tool").isEqualTo(200);

        nowMs += HeartbeatWait.REMEMBERED_FOR.toMillis();
        assertThat(waited("a", "g", 200)).isEqualTo(200);
    }

    @Test
    void forgetsTheOldestBeyondItsLimit() {
        for (int i = 0; i <= HeartbeatWait.MAX_REMEMBERED; i++) {
            nowMs = 0;
            waited("a", "g" + i, NEVER);
        }
        assertThat(waited("a", "g1", NEVER)).isZero();
        assertThat(waited("a", "g0", NEVER)).isEqualTo(HeartbeatWait.WAIT_MS);
    }

    private long waited(String connection, String group, int heartbeatAfterMs) {
        long start = nowMs;
        assertThat(wait.await(
                        new HeartbeatWait.Asker(connection, group), () -> nowMs - start >= heartbeatAfterMs, ms -> {
                            nowMs += ms;
                            return CompletableFuture.completedFuture(null);
                        }))
                .isCompleted();
        return nowMs - start;
    }
}
