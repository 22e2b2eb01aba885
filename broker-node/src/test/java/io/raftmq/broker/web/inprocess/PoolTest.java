package io.raftmq.broker.web.inprocess;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PoolTest {
    @Test
    void aFullPoolRefusesNobodyAndShrinksAfterwards() {
        List<String> closed = new ArrayList<>();
        Pool<String, String> pool = new Pool<>(2, closed::add);
        CompletableFuture<Boolean> work = new CompletableFuture<>();
        for (String key : List.of("a", "b", "c")) {
            assertThat(pool.use(key, () -> key, value -> work)).isNotDone();
        }
        assertThat(closed).isEmpty();
        work.complete(true);
        assertThat(pool.use("d", () -> "d", value -> work)).isCompleted();
        assertThat(closed).containsExactly("a", "b");
    }
}
