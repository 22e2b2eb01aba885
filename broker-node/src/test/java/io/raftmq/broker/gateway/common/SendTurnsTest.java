package io.raftmq.broker.gateway.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.store.EventLoops;
import io.raftmq.store.GroupId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SendTurnsTest {
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final SendTurns turns = new SendTurns();
    private final Map<String, GroupId> partitions = new LinkedHashMap<>();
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
        take("large", 2);
        arrive("large", 3);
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
        arrive("next", 2);
        channel.runPendingTasks();
        assertThat(started).containsOnlyKeys("three");

        arrive("next", 1);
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
        turns.take(channel.eventLoop(), partition("alone"), queued::get, () -> {
            queued.decrementAndGet();
            return start("alone");
        });
        take("next");
        advance(1);
        complete("alone");
        assertThat(started).containsKey("next");
    }

    @Test
    void sendsThatArrivedBeforeTheAcknowledgementDoNotEndTheLinger() {
        take("three", 3);
        take("next");
        arrive("next", 3);
        advance(1);
        complete("three");
        assertThat(started).containsOnlyKeys("three");
    }

    @Test
    void producersThatReturnDuringTheAcknowledgementAreNotAwaited() {
        take("three", 3);
        take("next");
        advance(1);
        turns.acknowledging(channel.eventLoop(), partition("three"), 0, 0);
        arrive("next", 3);
        started.get("three").complete(null);
        channel.runPendingTasks();
        assertThat(started).containsKey("next");
    }

    @Test
    void eachBatchStartsOnceAndOnItsOwnLoop() throws InterruptedException {
        int batches = 1_000;
        Queue<Boolean> onOwnLoop = new ConcurrentLinkedQueue<>();
        Semaphore begun = new Semaphore(0);
        try (EventLoops loops = new EventLoops("turns", 4)) {
            for (int i = 0; i < batches; i++) {
                EventLoop loop = loops.next();
                GroupId partition = new GroupId(1, i);
                loop.execute(() -> turns.take(loop, partition, () -> 1, () -> {
                    onOwnLoop.add(loop.inEventLoop());
                    begun.release();
                    return CompletableFuture.completedFuture(true);
                }));
            }
            assertThat(begun.tryAcquire(batches, 1, TimeUnit.MINUTES)).isTrue();
            loops.settle();
        }
        assertThat(onOwnLoop).hasSize(batches).containsOnly(true);
    }

    private GroupId partition(String name) {
        return partitions.computeIfAbsent(name, key -> new GroupId(1, partitions.size()));
    }

    private void arrive(String name, int sends) {
        for (int i = 0; i < sends; i++) {
            turns.arrived(channel.eventLoop(), partition(name));
        }
    }

    private void advance(int ms) {
        channel.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
    }

    private void complete(String name) {
        turns.acknowledging(channel.eventLoop(), partition(name), 0, 0);
        started.get(name).complete(null);
        channel.runPendingTasks();
    }

    private void take(String... names) {
        for (String name : names) {
            take(name, 1);
        }
    }

    private void take(String name, int sends) {
        AtomicInteger queued = new AtomicInteger(sends);
        turns.take(channel.eventLoop(), partition(name), queued::get, () -> {
            queued.set(0);
            return start(name);
        });
    }

    private CompletableFuture<Void> start(String name) {
        CompletableFuture<Void> batch = new CompletableFuture<>();
        assertThat(started.put(name, batch)).as("%s starts once", name).isNull();
        return batch;
    }
}
