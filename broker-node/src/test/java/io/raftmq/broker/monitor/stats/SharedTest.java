package io.raftmq.broker.monitor.stats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SharedTest {
    private static final long FOREVER = Long.MAX_VALUE;
    private final List<CompletableFuture<String>> computations = new ArrayList<>();
    private final Shared<String> shared = new Shared<>(() -> {
        computations.add(new CompletableFuture<>());
        return computations.get(computations.size() - 1);
    });

    @BeforeEach
    void computeFirst() {
        assertThat(get(0, FOREVER)).isNotDone();
        computations.get(0).complete("first");
    }

    private CompletableFuture<String> get(long maxAgeMs, long usableMs) {
        return shared.getWithoutWaiting(last -> maxAgeMs, last -> usableMs);
    }

    @Test
    void anExpiredResultIsServedDuringOneRefresh() {
        assertThat(get(0, FOREVER)).isCompletedWithValue("first");
        assertThat(get(0, FOREVER)).isCompletedWithValue("first");
        assertThat(computations).hasSize(2);
        computations.get(1).complete("second");
        assertThat(get(FOREVER, FOREVER)).isCompletedWithValue("second");
    }

    @Test
    void aResultThatIsTooOldIsNotServed() {
        assertThat(get(0, 0)).isNotDone();
    }

    @Test
    void aChangeDiscardsTheResultAndTheRefreshInProgress() {
        assertThat(get(0, FOREVER)).isCompletedWithValue("first");
        shared.invalidate();
        CompletableFuture<String> next = get(FOREVER, FOREVER);
        computations.get(1).complete("before the change");
        computations.get(2).complete("after the change");
        assertThat(next).isCompletedWithValue("after the change");
    }
}
