package io.raftmq.broker.gateway.grpc.consume;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.gateway.grpc.consume.ClientCache.Plan;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientCacheTest {
    private static final long WAIT_MS = 5_000;

    private final ClientCache cache = new ClientCache();
    private long nowMs = -77;

    @ParameterizedTest
    @CsvSource({"0, 32", "112, 16", "0, 6", "4, 2", "0, 2"})
    void aLargeRequestAndASmallCacheAreServedAtOnce(int held, int asked) {
        hold(held);
        assertThat(ask(asked)).isEqualTo(new Plan(asked - 1, 0));
    }

    @Test
    void aNearlyFullCacheGathersAcksAndThenGetsWhatFits() {
        hold(125);
        assertThat(ask(3)).isEqualTo(new Plan(2, 125));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "5, 1", "40, 10", "1000, 24"})
    void acksEndAPause(int held, int needed) {
        hold(held);
        var room = cache.room();
        cache.released(needed - 1);
        assertThat(room).isNotDone();
        cache.released(1);
        assertThat(room).isCompleted();
    }

    @Test
    void aCacheOfOneMessageNeverWaits() {
        assertThat(pausesUntilServed()).isEmpty();
    }

    /** A client divides its cache again with each queue that it starts. */
    @Test
    void aCacheThatHasShrunkToOneMessageWaitsOnce() {
        hold(0);
        assertThat(pausesUntilServed()).isNotEmpty();
        assertThat(pausesUntilServed()).isEmpty();
    }

    @Test
    void aStuckListenerIsAskedLessAndLessOftenAndGetsItsLastMessageAfterASecond() {
        for (int held : new int[] {5, 0}) {
            hold(held);
            assertThat(pausesUntilServed()).containsExactly(20L, 20L, 40L, 80L, 160L, 320L, 360L);
        }
    }

    @Test
    void aLargeCacheKeepsItsLastSlotFreeForLonger() {
        hold(127);
        List<Long> pauses = pausesUntilServed();
        assertThat(pauses).hasSizeLessThan(20).allMatch(ms -> ms <= 1_000);
        assertThat(pauses.stream().mapToLong(ms -> ms).sum()).isEqualTo(12_700);
    }

    @Test
    void aPauseFitsInThePollingTimeAndNoEmptyResponseIsImmediate() {
        hold(127);
        assertThat(cache.plan(1, 100, nowMs)).isEqualTo(new Plan(0, 50));
        assertThat(cache.plan(1, 0, nowMs)).isEqualTo(new Plan(1, 0));
        assertThat(cache.plan(3, 0, nowMs)).isEqualTo(new Plan(2, 0));
    }

    private void hold(int messages) {
        ask(32);
        cache.delivered(messages);
    }

    private Plan ask(int messages) {
        return cache.plan(messages, WAIT_MS, nowMs);
    }

    private List<Long> pausesUntilServed() {
        List<Long> pauses = new ArrayList<>();
        for (Plan plan = ask(1); plan.maxMessages() == 0 && pauses.size() < 100; plan = ask(1)) {
            pauses.add(plan.pauseMs());
            nowMs += plan.pauseMs();
        }
        return pauses;
    }
}
