package io.raftmq.store.transport.liveness;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.ToLongFunction;

/**
 * Starts the reviews of replicas in slices, the most recently used first. Reviews share their threads with votes, so the first
 * elections would otherwise wait for the reviews of all groups. Used by one thread.
 */
final class ReviewQueue<T> {
    static final int SLICE = 250;
    private static final long APART_MILLIS = 20;

    private final Consumer<T> review;
    private final BiConsumer<Long, Runnable> after;
    private final Set<T> waiting = new LinkedHashSet<>();

    /** @param after runs a task on the caller's thread after so many milliseconds */
    ReviewQueue(Consumer<T> review, BiConsumer<Long, Runnable> after) {
        this.review = review;
        this.after = after;
    }

    /** A replica that is already waiting keeps its place. */
    void add(Collection<T> replicas, ToLongFunction<T> idleTime) {
        boolean scheduled = !waiting.isEmpty();
        replicas.stream()
                .map(replica -> Map.entry(replica, idleTime.applyAsLong(replica))) // it may change during the sort
                .sorted(Map.Entry.comparingByValue())
                .forEachOrdered(entry -> waiting.add(entry.getKey()));
        if (!scheduled) {
            startSlice();
        }
    }

    private void startSlice() {
        var slice = waiting.stream().limit(SLICE).toList();
        slice.forEach(waiting::remove);
        if (!waiting.isEmpty()) {
            after.accept(APART_MILLIS, this::startSlice);
        }
        slice.forEach(review);
    }
}
