package io.raftmq.client.consumer;

import io.raftmq.client.MessageView;
import io.raftmq.client.claim.ClaimPipeline;
import io.raftmq.client.net.ClientThreads;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One partition's use of a {@link ClaimPipeline}: outcomes and closing wait for its background requests. Claims are spread over all
 * partitions and are settled in any order. Outcomes keep theirs, because scattered acks split the broker's runs. Thread-safe.
 */
final class PipelinedClaims {
    /** After this long an outcome overtakes those that wait for a slow partition. */
    private static final Duration MAX_REORDER_WAIT = Duration.ofMillis(200);

    private record Waiting(CompletableFuture<?> settled, Runnable outcome) {}

    private final @Nullable ClaimPipeline pipeline;
    private final ClientThreads threads;
    private final Queue<Waiting> waiting = new ArrayDeque<>();
    private boolean sweeping;

    /** @param pipeline null if the listener has none */
    PipelinedClaims(@Nullable ClaimPipeline pipeline, ClientThreads threads) {
        this.threads = threads;
        this.pipeline = pipeline;
    }

    ClaimPipeline.@Nullable Ticket enqueue(MessageView message, long leaseEndNanos) {
        return pipeline == null ? null : pipeline.enqueue(message, leaseEndNanos);
    }

    /** The listener will not be called for the message. */
    void cancel(HeldMessage message) {
        ClaimPipeline.Ticket ticket = message.ticket();
        if (ticket != null) {
            ticket.cancel();
            whenSettled(ticket, () -> {});
        }
    }

    /** Runs {@code outcome} once the ticket's claim is settled, or that has failed. */
    void whenSettled(ClaimPipeline.Ticket ticket, Runnable outcome) {
        CompletableFuture<?> settled = ticket.pending();
        if (settled.isDone()) {
            outcome.run();
            return;
        }
        synchronized (this) {
            waiting.add(new Waiting(settled, outcome));
        }
        var unused = settled.thenRun(this::runInOrder);
    }

    private synchronized void runInOrder() {
        while (!waiting.isEmpty() && waiting.element().settled().isDone()) {
            waiting.remove().outcome().run();
        }
        if (!waiting.isEmpty() && !sweeping) {
            sweeping = true;
            threads.after(MAX_REORDER_WAIT, this::sweep);
        }
    }

    private synchronized void sweep() {
        sweeping = false;
        for (int left = waiting.size(); left > 0; left--) {
            Waiting next = waiting.remove();
            if (next.settled().isDone()) {
                next.outcome().run();
            } else {
                waiting.add(next);
            }
        }
    }

    /** Completes when all outcomes so far have run. */
    synchronized CompletableFuture<?> drained() {
        return CompletableFuture.allOf(waiting.stream().map(Waiting::settled).toArray(CompletableFuture<?>[]::new))
                .thenRun(this::runInOrder);
    }
}
