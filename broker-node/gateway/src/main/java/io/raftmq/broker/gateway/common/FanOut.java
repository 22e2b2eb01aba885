package io.raftmq.broker.gateway.common;

import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Makes one request for each of many items, with a bounded number in flight. Used on one event loop. */
public final class FanOut<I, T> {
    private static final int IN_FLIGHT = 8;

    private final List<I> items;
    private final Function<I, CompletableFuture<T>> request;
    private final Executor loop;
    private final SortedMap<Integer, T> results = new TreeMap<>();
    private final CompletableFuture<List<T>> all = new CompletableFuture<>();
    private int started;

    private FanOut(List<I> items, Function<I, CompletableFuture<T>> request, Executor loop) {
        this.items = items;
        this.request = request;
        this.loop = loop;
    }

    /** The results in the order of the items. The first failure fails the whole, and no further request is made. */
    public static <I, T> CompletableFuture<List<T>> each(
            List<I> items, Executor loop, Function<I, CompletableFuture<T>> request) {
        FanOut<I, T> fanOut = new FanOut<>(items, request, loop);
        for (int i = 0; i < IN_FLIGHT; i++) {
            fanOut.next();
        }
        return fanOut.all;
    }

    /** As {@link #each}, for the partitions 0 to {@code count - 1}. */
    public static <T> CompletableFuture<List<T>> partitions(
            int count, Executor loop, Function<Integer, CompletableFuture<T>> request) {
        return each(IntStream.range(0, count).boxed().toList(), loop, request);
    }

    private void next() {
        if (results.size() == items.size()) {
            all.complete(List.copyOf(results.values()));
        } else if (started < items.size() && !all.isDone()) {
            int index = started++;
            var unused = CompletableFuture.completedFuture(items.get(index))
                    .thenCompose(request)
                    .whenCompleteAsync(
                            (result, thrown) -> {
                                if (thrown != null) {
                                    all.completeExceptionally(thrown);
                                } else {
                                    results.put(index, result);
                                    next();
                                }
                            },
                            loop);
        }
    }
}
