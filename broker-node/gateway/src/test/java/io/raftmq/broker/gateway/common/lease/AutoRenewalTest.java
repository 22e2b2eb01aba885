package io.raftmq.broker.gateway.common.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.Lease;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A simulated push consumer, one step a second. */
class AutoRenewalTest {
    private static final Source SOURCE = new Source(1, 0, "");
    private static final long TIMEOUT_MS = 100_000;

    private record Job(long offset, long leaseId) {}

    /** By lease id. */
    private final Map<Long, Long> deadlines = new HashMap<>();

    private final ArrayDeque<Job> queue = new ArrayDeque<>();
    private long nowMs;
    private long offset;
    private long released;
    private final List<String> reports = new ArrayList<>();
    private final AutoRenewal.Attempts attempts = new AutoRenewal.Attempts() {
        @Override
        public void begun(Source source, AckRun message, int invisibleMs) {
            reports.add("begun " + message.getFirstOffset());
        }

        @Override
        public void timedOut(Source source, AckRun message) {
            reports.add("timed out " + message.getFirstOffset());
        }
    };
    private final AutoRenewal renewal = new AutoRenewal(
            (source, lease, ms) -> CompletableFuture.completedFuture(
                    deadlines.computeIfPresent(lease.getLeaseId(), (id, at) -> at > nowMs ? nowMs + ms : null) != null),
            attempts);

    @ParameterizedTest
    @CsvSource({"1, 99", "20, 7", "200, 30"})
    void aListenerThatSucceedsInTimeKeepsItsLeasesAndItsThreadsBusy(int threads, int seconds) {
        int busy = 0;
        for (int round = 0; round < 100; round++) {
            while (renewal.room() > 0) {
                deliver(Math.min(32, renewal.room()));
            }
            assertThat(queue.size()).isLessThanOrEqualTo(Pace.FIRST_WINDOW + threads * (1 + 100 / seconds));
            busy = Math.min(threads, queue.size());
            pass(seconds);
            for (int i = 0; i < busy; i++) {
                finish(queue.remove());
            }
        }
        assertThat(busy).isEqualTo(threads);
        assertThat(released).isEqualTo(offset - queue.size());
    }

    @Test
    void aHungListenerLosesItsMessageWhileLaterOnesAreAcked() {
        deliver(1);
        Job hung = queue.remove();
        for (int second = 0; second < 110; second++) {
            deliver(1);
            pass(1);
            finish(queue.remove());
        }
        assertThat(deadlines.get(hung.leaseId)).isBetween(TIMEOUT_MS, nowMs);
    }

    @Test
    void messagesWaitBehindThoseOfAnEarlierConnection() {
        deliver(1);
        for (int earlier = 0; earlier < 5; earlier++) {
            pass(90);
            renewal.settled(SOURCE, earlier, 999, nowMs);
        }
        finish(queue.remove());
    }

    @ParameterizedTest
    @CsvSource({"0, true", "10, false"})
    void onlyEarlierMessagesOfAnotherConnectionPostponeTheTimeout(int secondsLater, boolean kept) {
        AutoRenewal other = new AutoRenewal((source, lease, ms) -> CompletableFuture.completedFuture(true), attempts);
        deliver(1);
        pass(secondsLater);
        other.add(SOURCE, Lease.newBuilder().setCount(5).build(), List.of(), false, messages -> {}, nowMs);
        for (int second = 1; second <= 5 * 80; second++) {
            pass(1);
            other.tick(TIMEOUT_MS, nowMs);
            if (second % 80 == 0) {
                other.settled(SOURCE, second / 80 - 1, 0, nowMs);
            }
            if (renewal.isInDoubt(TIMEOUT_MS, nowMs)) {
                renewal.merge(other.progress(TIMEOUT_MS, nowMs), nowMs);
            }
        }
        assertThat(deadlines.get(queue.remove().leaseId) > nowMs).isEqualTo(kept);
    }

    @Test
    void aFirstLeaseIsShortAndARenewedOneOutlastsAPause() {
        deliver(1);
        assertThat(deadlines).containsValue(10_000L);
        pass(11);
        nowMs += 19_000;
        finish(queue.remove());
    }

    @Test
    void acksThroughAnotherNodeMakeRoom() {
        deliver(Pace.FIRST_WINDOW);
        pass(5);
        assertThat(renewal.room()).isZero();
        deadlines.clear();
        pass(2);
        assertThat(renewal.room()).isGreaterThan(Pace.FIRST_WINDOW);
    }

    @Test
    void messagesBehindAHungListenerLoseNoAttempt() {
        deliver(3);
        deliver(3);
        finish(queue.remove());
        pass(110);
        deliver(2, 6L);
        pass(110);
        assertThat(reports).containsExactly("timed out 1");
    }

    @Test
    void aCrashIsBlamedOnOneSuspectAtATime() {
        deliver(2, 0L, 1L);
        deliver(2, 3L);
        assertThat(reports).containsExactly("begun 0");
        finish(queue.remove());
        finish(queue.remove());
        assertThat(reports).containsExactly("begun 0", "begun 1");
        finish(queue.remove());
        assertThat(reports).containsExactly("begun 0", "begun 1", "begun 3");
    }

    @Test
    void messagesBehindAHungOneOfAnotherConnectionLoseNoAttempt() {
        AutoRenewal other = new AutoRenewal((source, lease, ms) -> CompletableFuture.completedFuture(true), attempts);
        other.add(
                SOURCE,
                Lease.newBuilder().setFirstOffset(77).setCount(1).build(),
                List.of(),
                false,
                messages -> {},
                nowMs);
        pass(10);
        deliver(1);
        for (int second = 0; second < 120; second++) {
            pass(1);
            other.tick(TIMEOUT_MS, nowMs);
            renewal.merge(other.progress(TIMEOUT_MS, nowMs), nowMs);
            other.merge(renewal.progress(TIMEOUT_MS, nowMs), nowMs);
        }
        assertThat(reports).containsExactly("timed out 77");
    }

    @Test
    void suspectsStopWaitingForAListenerThatFinishesNothing() {
        for (long ms = 0; ms < 80_000; ms += 1_000) {
            assertThat(renewal.turn().keepWaiting(Math.min(ms, 20_000), TIMEOUT_MS, ms))
                    .isEqualTo(ms < 50_000);
        }
    }

    private void deliver(int count, Long... suspects) {
        long id = offset;
        deadlines.put(id, nowMs + AutoRenewal.firstLeaseMs(TIMEOUT_MS));
        renewal.add(
                SOURCE,
                Lease.newBuilder()
                        .setFirstOffset(offset)
                        .setCount(count)
                        .setLeaseId(id)
                        .build(),
                List.of(suspects),
                false,
                messages -> released += messages,
                nowMs);
        for (int i = 0; i < count; i++) {
            queue.add(new Job(offset++, id));
        }
    }

    private void finish(Job job) {
        assertThat(deadlines.get(job.leaseId)).as("the lease of %s", job).isGreaterThan(nowMs);
        renewal.settled(SOURCE, job.offset, job.leaseId, nowMs);
    }

    private void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nowMs += 1_000;
            renewal.tick(TIMEOUT_MS, nowMs);
        }
    }
}
