package io.raftmq.broker.gateway.remoting.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs an asynchronous task on request, one run at a time. Requests during a run share the next one. Owned by one event loop. */
final class Rounds {
    private final Supplier<CompletableFuture<?>> task;
    private final Executor loop;
    private @Nullable CompletableFuture<Void> next;
    private boolean running;

    Rounds(Supplier<CompletableFuture<?>> task, Executor loop) {
        this.task = task;
        this.loop = loop;
    }

    boolean isRunning() {
        return running;
    }

    /** Completes when a run that began after this call has ended, whatever its result. */
    CompletableFuture<Void> request() {
        CompletableFuture<Void> ended = next == null ? new CompletableFuture<>() : next;
        next = ended;
        if (!running) {
            runNext();
        }
        return ended;
    }

    private void runNext() {
        CompletableFuture<Void> ended = next;
        next = null;
        running = ended != null;
        if (ended != null) {
            var unused = task.get()
                    .whenCompleteAsync(
                            (result, thrown) -> {
                                runNext();
                                ended.complete(null);
                            },
                            loop);
        }
    }
}
