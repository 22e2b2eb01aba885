package io.raftmq.client.net;

import static java.util.concurrent.TimeUnit.DAYS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.netty.util.Timeout;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TickTimerTest {
    private final TickTimer timer = new TickTimer(Thread::new);

    @AfterEach
    void stop() {
        timer.stop();
    }

    private Timeout awaitTask(long delayMillis) throws Exception {
        CompletableFuture<Timeout> ran = new CompletableFuture<>();
        timer.newTimeout(ran::complete, delayMillis, MILLISECONDS);
        return ran.get();
    }

    @Test
    void anEarlierTaskWakesTheThreadAndNeverRunsEarly() throws Exception {
        Timeout never = timer.newTimeout(fired -> {}, Long.MAX_VALUE, DAYS);
        for (long delay : List.of(0L, 25L, -5L, 1L)) {
            long began = System.nanoTime();
            Timeout ran = awaitTask(delay);
            assertThat(System.nanoTime() - began).isGreaterThanOrEqualTo(MILLISECONDS.toNanos(delay));
            assertThat(ran.cancel()).isFalse();
            assertThat(ran.isCancelled()).isFalse();
        }
        assertThat(never.isExpired()).isFalse();
    }

    @Test
    void tasksOfEqualDelayRunInOrderAlsoAfterOneFails() throws Exception {
        List<Integer> ran = new CopyOnWriteArrayList<>();
        timer.newTimeout(
                fired -> {
                    throw new OutOfMemoryError("for the test");
                },
                5,
                MILLISECONDS);
        IntStream.range(0, 100).forEach(number -> timer.newTimeout(fired -> ran.add(number), 5, MILLISECONDS));
        awaitTask(5);
        assertThat(ran).hasSize(100).isSorted();
    }

    @Test
    void stopReturnsWhatHasNeitherRunNorBeenCancelled() throws Exception {
        Timeout left = timer.newTimeout(fired -> {}, 1, DAYS);
        assertThat(timer.newTimeout(fired -> {}, 1, DAYS).cancel()).isTrue();
        awaitTask(0);

        assertThat(timer.stop()).containsExactly(left);
        assertThat(left.isCancelled()).isTrue();
        assertThatIllegalStateException().isThrownBy(() -> awaitTask(0));
    }
}
