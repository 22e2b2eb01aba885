package io.raftmq.client.consumer;

import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.routing.TopicRoute;
import io.raftmq.client.wire.ErrorCode.Retry;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes "latest" mean the moment at which a consumer starts. Its start waits until the group has a position in every partition.
 * A partition that gets none in time, for want of a leader or an owner, later begins at the time of the start; the wait is then
 * the margin for clock skew. Beside members with other filters, a start from any position waits until each leader knows its filter.
 * Thread-safe; never blocks.
 */
final class StartPositions {
    private static final Duration PATIENCE = Duration.ofSeconds(10);
    /** Well before the wait ends, so that no request for the plain end of a partition is still in flight then. */
    private static final Duration BY_TIME_AFTER = Duration.ofSeconds(5);

    private static final long FIRST_PAUSE_MS = 10;
    private static final long LONGEST_PAUSE_MS = 250;

    private final StartFrom configured;
    private final Routes routes;
    private final ClientThreads threads;
    private volatile @Nullable Instant since;

    StartPositions(StartFrom configured, Routes routes, ClientThreads threads) {
        this.configured = configured;
        this.routes = routes;
        this.threads = threads;
    }

    StartFrom configured() {
        return configured;
    }

    /** The time that stands in for "latest", once the end of a partition may be past the start; else null. */
    @Nullable
    Instant since() {
        return since;
    }

    /**
     * To be called once, after joining the group: partitions that appear later are read from their beginning anyway.
     *
     * @param otherFilters see {@link Membership#hasOtherFilters}
     * @param hasPosition asks one partition, once
     * @param wanted false ends the wait
     * @return completes when every partition has a position or the wait is over; never fails
     */
    CompletableFuture<Void> fix(
            List<String> topics,
            boolean otherFilters,
            Function<TopicPartition, CompletableFuture<Boolean>> hasPosition,
            BooleanSupplier wanted) {
        if (configured.kind() != StartFrom.Kind.LATEST && !otherFilters) {
            return CompletableFuture.completedFuture(null);
        }
        Instant start = Instant.now();
        threads.after(BY_TIME_AFTER, () -> since = start);
        CompletableFuture<Void> over = new CompletableFuture<>();
        BooleanSupplier goOn = () -> !over.isDone() && wanted.getAsBoolean();
        var unused = until(() -> routes.refresh(topics).thenApply(fresh -> true), goOn)
                .thenCompose(fresh -> CompletableFuture.allOf(partitions(topics).stream()
                        .map(partition -> until(() -> hasPosition.apply(partition), goOn))
                        .toArray(CompletableFuture<?>[]::new)))
                .whenComplete((all, failure) -> over.complete(null));
        return over.completeOnTimeout(null, PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .thenRun(() -> since = start);
    }

    /** The partitions of the topics, as far as routes are known. */
    List<TopicPartition> partitions(List<String> topics) {
        List<TopicPartition> all = new ArrayList<>();
        for (String topic : topics) {
            TopicRoute route = routes.peek(topic);
            for (int i = 0; route != null && i < route.partitions().size(); i++) {
                all.add(new TopicPartition(topic, i));
            }
        }
        return all;
    }

    /** Repeats the question until the answer is yes, or a refusal that consuming will meet and report too. */
    private CompletableFuture<Void> until(Supplier<CompletableFuture<Boolean>> question, BooleanSupplier goOn) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        ask(question, goOn, FIRST_PAUSE_MS, done);
        return done;
    }

    private void ask(
            Supplier<CompletableFuture<Boolean>> question,
            BooleanSupplier goOn,
            long pauseMs,
            CompletableFuture<Void> done) {
        if (!goOn.getAsBoolean()) {
            done.complete(null);
            return;
        }
        var unused = question.get()
                .exceptionally(thrown -> RequestException.of(thrown).retry() == Retry.NEVER)
                .thenAccept(yes -> {
                    Runnable again = () -> ask(question, goOn, Math.min(2 * pauseMs, LONGEST_PAUSE_MS), done);
                    if (yes || threads.afterOrAtClose(Duration.ofMillis(pauseMs), again) == null) {
                        done.complete(null);
                    }
                });
    }
}
