package io.raftmq.client.consumer;

import io.raftmq.client.MessageView;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.Completion;
import io.raftmq.client.net.RequestException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One receive over several partitions: they are asked in turn until one has messages. One that has no more is left to the
 * {@link Watches}, and when all are, it waits for those. Only once its time is over does it ask the watched ones too, so that it never ends
 * empty without having asked each. A single partition is long-polled. One step follows the other, on whatever thread.
 */
final class Sweep {
    private static final int MAX_BYTES = 4 << 20;

    private final Supplier<List<TopicPartition>> known;
    private final int max;
    private final Duration invisible;
    private final LeaseCalls calls;
    private final Watches watches;
    private final long deadlineNanos;
    private final Set<TopicPartition> asked = new HashSet<>();
    /** Of those, the ones that could not be asked the last time. */
    private final Set<TopicPartition> failed = new HashSet<>();

    private final CompletableFuture<List<MessageView>> result = new CompletableFuture<>();
    private List<TopicPartition> partitions = List.of();
    private int turn;

    /** @param known the partitions as they are now; topics grow and go while a receive waits */
    Sweep(
            Supplier<List<TopicPartition>> known,
            int firstTurn,
            int max,
            Duration invisible,
            Duration wait,
            LeaseCalls calls,
            Watches watches) {
        this.known = known;
        this.turn = firstTurn;
        this.max = max;
        this.invisible = invisible;
        this.calls = calls;
        this.watches = watches;
        this.deadlineNanos = System.nanoTime() + wait.toNanos();
    }

    CompletableFuture<List<MessageView>> begin() {
        stepAnew();
        return result.whenComplete((messages, failure) -> watches.wakeOne()); // it may leave some that it was woken for
    }

    private Duration left() {
        return Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    }

    private void stepAnew() {
        partitions = known.get();
        step();
    }

    private void step() {
        boolean over = left().isZero();
        TopicPartition next = next(partition -> over ? !asked.contains(partition) : !watches.isWatched(partition));
        if (!watches.isOpen() || partitions.isEmpty() || (next == null && over)) {
            result.complete(List.of());
        } else if (next == null) {
            Completion.then(watches.await(partitions, left()), woken -> stepAnew(), result::completeExceptionally);
        } else {
            ask(next);
        }
    }

    private @Nullable TopicPartition next(Predicate<TopicPartition> worthAsking) {
        for (int i = 0; i < partitions.size(); i++) {
            TopicPartition partition = partitions.get(Math.floorMod(turn++, partitions.size()));
            if (worthAsking.test(partition)) {
                return partition;
            }
        }
        return null;
    }

    private void ask(TopicPartition partition) {
        asked.add(partition);
        Duration hold = partitions.size() == 1 ? left() : Duration.ZERO;
        Completion.then(
                calls.receive(partition, max, MAX_BYTES, invisible, hold, watches::isOpen),
                messages -> answered(partition, messages),
                failure -> refused(partition, failure));
    }

    private void answered(TopicPartition partition, List<MessageView> messages) {
        failed.remove(partition);
        if (messages.isEmpty()) {
            watchIfThereIsTime(partition);
            step();
            return;
        }
        watches.gave(partition);
        if (messages.size() < max && partitions.size() > 1) {
            watchIfThereIsTime(partition); // most likely that was all
        }
        result.complete(messages);
    }

    private void refused(TopicPartition partition, RequestException failure) {
        failed.add(partition);
        if (failed.containsAll(partitions)) {
            result.completeExceptionally(failure); // not one of them could be asked
        } else {
            watchIfThereIsTime(partition);
            step();
        }
    }

    /** Who never waits has no use for watches. */
    private void watchIfThereIsTime(TopicPartition partition) {
        if (!left().isZero()) {
            watches.begin(partition);
        }
    }
}
