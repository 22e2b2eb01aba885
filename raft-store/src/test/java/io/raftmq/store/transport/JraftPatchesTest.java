package io.raftmq.store.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class JraftPatchesTest {
    private static final int GROUPS = 100;

    private final AtomicInteger made = new AtomicInteger();

    /** Its value is asked for whenever the thread that set it makes another. */
    @SuppressWarnings("ThreadLocalUsage") // it counts for this test alone
    private final InheritableThreadLocal<Boolean> counting = new InheritableThreadLocal<>() {
        @Override
        protected Boolean childValue(Boolean counts) {
            if (counts) {
                made.incrementAndGet();
            }
            return false;
        }
    };

    @Test
    void aGroupStartsWithoutMakingAThread() throws IOException {
        try (TestCluster cluster = new TestCluster(3, 1, UnaryOperator.identity())) {
            counting.set(true);
            for (int i = 0; i < GROUPS; i++) {
                cluster.addGroup();
            }
        } finally {
            counting.remove();
        }
        assertThat(made.get())
                .as("for 300 replicas, only those of the bounded pools that they share")
                .isLessThan(2 * GROUPS);
    }
}
