package io.raftmq.broker.gateway.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class SendTurnsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final SendTurns turns = new SendTurns(channel.eventLoop());
    private final Map<String, CompletableFuture<Void>> started = new LinkedHashMap<>();

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @Test
    void aLoneBatchLeavesAtOnceAndOthersFollowInOrder() {
        take("a", "b", "c");
        assertThat(started).containsOnlyKeys("a");

        started.get("a").complete(null);
        channel.runPendingTasks();
        assertThat(started).containsOnlyKeys("a", "b");

        started.get("b").completeExceptionally(new IllegalStateException("no leader"));
        channel.runPendingTasks();
        assertThat(started).containsOnlyKeys("a", "b", "c");
    }

    @Test
    void aBatchThatHangsDelaysOthersOnlyOnce() {
        take("hangs", "b", "c");
        channel.advanceTimeBy(SendTurns.MAX_WAIT_MS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        assertThat(started).containsOnlyKeys("hangs", "b", "c");

        started.get("b").complete(null);
        started.get("c").complete(null);
        channel.runPendingTasks();
        take("d");
        assertThat(started).containsKey("d");
    }

    private void take(String... names) {
        for (String name : names) {
            turns.take(() -> {
                CompletableFuture<Void> batch = new CompletableFuture<>();
                assertThat(started.put(name, batch)).as("%s starts once", name).isNull();
                return batch;
            });
        }
    }
}
