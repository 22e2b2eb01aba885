package io.raftmq.broker.gateway.remoting.consume;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CallWindowTest {
    private static final Duration MAX_WAIT = Duration.ofSeconds(5);

    private final Queue<Runnable> loop = new ArrayDeque<>();
    private final List<CompletableFuture<String>> started = new ArrayList<>();
    private long nanos;
    private final CallWindow window = new CallWindow(loop::add, 2, MAX_WAIT, () -> nanos);

    @Test
    void aCallStartsWhenAnotherSucceedsOrFails() {
        var results = submit(5);
        assertThat(started).hasSize(2);

        started.get(0).completeExceptionally(new IllegalStateException());
        started.get(1).complete("stored");
        runLoop();
        assertThat(started).hasSize(4);
        assertThat(results.get(0)).isCompletedExceptionally();
        assertThat(results.get(1)).isCompletedWithValue("stored");
    }

    @Test
    void overdueCallsFailWithoutStarting() {
        var results = submit(5_000);
        nanos += MAX_WAIT.toNanos() + 1;
        started.get(0).complete("stored");
        submit(1);

        assertThat(started.size()).isEqualTo(3);
        assertThat(results.subList(2, results.size())).allMatch(CompletableFuture::isCompletedExceptionally);
    }

    @Test
    void aFullQueueRefusesCallsUntilOneEnds() {
        assertThat(submit(2 + CallWindow.MAX_WAITING)).noneMatch(CompletableFuture::isDone);
        assertThat(submit(1).get(0)).isCompletedExceptionally();

        started.get(0).complete("stored");
        assertThat(submit(1).get(0)).isNotDone();
        assertThat(started).hasSize(3);
    }

    private List<CompletableFuture<String>> submit(int calls) {
        var results =
                Stream.generate(() -> window.submit(this::start)).limit(calls).toList();
        runLoop();
        return results;
    }

    private CompletableFuture<String> start() {
        CompletableFuture<String> call = new CompletableFuture<>();
        started.add(call);
        return call;
    }

    private void runLoop() {
        while (!loop.isEmpty()) {
            loop.remove().run();
        }
    }
}
