package io.raftmq.broker.gateway.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendTurnsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private SendTurns turns = new SendTurns(channel.eventLoop(), true);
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

    @Test
    void theLargestBatchGoesFirstButASmallOneWaitsNoLongerThanTheLimit() {
        take("a", "small");
        advance(1);
        take("large", 2).addAndGet(3);
        take("medium", 4);
        complete("a");
        assertThat(started).containsOnlyKeys("a", "large");

        advance(SendTurns.MAX_WAIT_MS - 1);
        assertThat(started).containsOnlyKeys("a", "large", "small");
    }

    @Test
    void aTurnLingersUntilItsProducersHaveSentAgain() {
        take("three", 3);
        take("next");
        advance(1);
        complete("three");
        turns.arrived();
        turns.arrived();
        channel.runPendingTasks();
        assertThat(started).containsOnlyKeys("three");

        turns.arrived();
        channel.runPendingTasks();
        assertThat(started).containsOnlyKeys("three", "next");
    }

    @ParameterizedTest
    @CsvSource({"1, 2", "4, 5"})
    void lingeringEndsAfterTwiceTheBatchsLatencyOrAtTheLimit(int tookMs, int lingerMs) {
        take("three", 3);
        advance(tookMs);
        complete("three");
        take("next");
        advance(lingerMs - 1);
        assertThat(started).containsOnlyKeys("three");

        advance(1);
        assertThat(started).containsOnlyKeys("three", "next");
    }

    @Test
    void aSendThatTravelsAloneDoesNotLingerForThoseBehindIt() {
        AtomicInteger queued = new AtomicInteger(3);
        turns.take(queued::get, () -> {
            queued.decrementAndGet();
            return start("alone");
        });
        take("next");
        advance(1);
        complete("alone");
        assertThat(started).containsKey("next");
    }

    @Test
    void oneOfSeveralLoopsDoesNotLinger() {
        turns = new SendTurns(channel.eventLoop(), false);
        take("three", 3);
        take("next");
        advance(1);
        complete("three");
        assertThat(started).containsKey("next");
    }

    private void advance(int ms) {
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private void complete(String name) {
        started.get(name).complete(null);
        channel.runPendingTasks();
    }

    private void take(String... names) {
        for (String name : names) {
            take(name, 1);
        }
    }

    private AtomicInteger take(String name, int sends) {
        AtomicInteger queued = new AtomicInteger(sends);
        turns.take(queued::get, () -> {
            queued.set(0);
            return start(name);
        });
        return queued;
    }

    private CompletableFuture<Void> start(String name) {
        CompletableFuture<Void> batch = new CompletableFuture<>();
        assertThat(started.put(name, batch)).as("%s starts once", name).isNull();
        return batch;
    }
}
