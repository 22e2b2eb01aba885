package io.raftmq.client.consumer;

import io.raftmq.client.TopicPartition;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a broadcast member has run before under its name: it then has an offset that this consumer did not create.
 * Such a member must read partitions that appeared in between from their beginning. Thread-safe; never blocks.
 */
final class ReturningMember {
    private final Supplier<List<TopicPartition>> partitions;
    private final Function<TopicPartition, CompletableFuture<Boolean>> hasOffset;
    private final Set<TopicPartition> begunHere = ConcurrentHashMap.newKeySet();
    private @Nullable CompletableFuture<Boolean> answer;

    ReturningMember(
            Supplier<List<TopicPartition>> partitions, Function<TopicPartition, CompletableFuture<Boolean>> hasOffset) {
        this.partitions = partitions;
        this.hasOffset = hasOffset;
    }

    /** To be called before this consumer commits the member's first offset in a partition. */
    void begins(TopicPartition partition) {
        begunHere.add(partition);
    }

    /** Fails if no partition says yes and one does not respond; the next call then asks again. */
    synchronized CompletableFuture<Boolean> isReturning() {
        if (answer == null || answer.isCompletedExceptionally()) {
            answer = ask();
        }
        return answer;
    }

    private CompletableFuture<Boolean> ask() {
        CompletableFuture<Boolean> result = new CompletableFuture<>();
        CompletableFuture<?>[] asked = partitions.get().stream()
                .map(partition -> hasOffset.apply(partition).thenAccept(has -> {
                    if (has && !begunHere.contains(partition)) {
                        result.complete(true);
                    }
                }))
                .toArray(CompletableFuture<?>[]::new);
        var unused = CompletableFuture.allOf(asked).whenComplete((all, failure) -> {
            if (failure == null) {
                result.complete(false);
            } else {
                result.completeExceptionally(failure);
            }
        });
        return result;
    }
}
