package io.raftmq.client.wire;

import io.raftmq.client.wire.proto.CancelTimerRequest;
import io.raftmq.client.wire.proto.CancelTimerResponse;
import io.raftmq.client.wire.proto.FindTimersRequest;
import io.raftmq.client.wire.proto.FindTimersResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

/**
 * Cancels a topic's timers by key: it finds their ids in each partition, and then cancels those ids. A request that is repeated or
 * arrives late therefore cancels no newer timer, and changes no count. Thread-safe; never blocks.
 */
public final class TimerCancellation {
    /** The most ids in one request or response. */
    public static final int MAX_IDS = 256;

    private static final int PARTITIONS_AT_ONCE = 32;

    /** Requests to a partition's leader, with their retries. */
    public interface Leaders {
        CompletableFuture<FindTimersResponse> find(FindTimersRequest request);

        CompletableFuture<CancelTimerResponse> cancel(CancelTimerRequest request);

        /** The caller's exception for {@link ErrorCode#FORBIDDEN}. */
        RuntimeException forbidden(String message);
    }

    private final FindTimersRequest query;
    private final Leaders leaders;
    private int partitions;
    private int started;
    private long cancelled;
    private long forbidden;

    private TimerCancellation(FindTimersRequest query, int partitions, Leaders leaders) {
        this.query = query;
        this.partitions = partitions;
        this.leaders = leaders;
    }

    /**
     * Completes with the number of cancelled timers. If a partition fails, so does the result, but only once the others have ended.
     *
     * @param query the topic and the key
     */
    public static CompletableFuture<Long> run(FindTimersRequest query, int partitions, Leaders leaders) {
        TimerCancellation run = new TimerCancellation(query, partitions, leaders);
        return CompletableFuture.allOf(IntStream.range(0, PARTITIONS_AT_ONCE)
                        .mapToObj(i -> run.remainingPartitions())
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> run.result());
    }

    /** The key or unique id that the request looks for. */
    public static String keyOf(FindTimersRequest request) {
        return switch (request.getByCase()) {
            case TIMER_KEY -> request.getTimerKey();
            case UNIQUE_ID -> request.getUniqueId();
            default -> request.getKey();
        };
    }

    private CompletableFuture<Boolean> remainingPartitions() {
        int partition = takePartition();
        return partition < 0
                ? CompletableFuture.completedFuture(true)
                : pagesFrom(query.toBuilder().setPartition(partition).build())
                        .thenCompose(done -> remainingPartitions());
    }

    private CompletableFuture<Boolean> pagesFrom(FindTimersRequest request) {
        return leaders.find(request).thenCompose(page -> {
            found(page);
            FindTimersRequest next = request.toBuilder()
                    .setFromHeldId(page.getNextHeldId())
                    .setEndHeldId(page.getEndHeldId())
                    .build();
            CompletableFuture<Boolean> done = cancel(request.getPartition(), page.getHeldIdsList());
            return page.getNextHeldId() == 0 ? done : done.thenCompose(unused -> pagesFrom(next));
        });
    }

    private CompletableFuture<Boolean> cancel(int partition, List<Long> ids) {
        if (ids.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        CancelTimerRequest request = CancelTimerRequest.newBuilder()
                .setTopicUid(query.getTopicUid())
                .setPartition(partition)
                .setKey(keyOf(query))
                .addAllHeldIds(ids)
                .build();
        return leaders.cancel(request).thenCompose(response -> {
            count(response);
            return cancel(partition, ids.subList(response.getHandled(), ids.size()));
        });
    }

    private synchronized int takePartition() {
        return started < partitions ? started++ : -1;
    }

    private synchronized void found(FindTimersResponse page) {
        forbidden += page.getForbidden();
        partitions = Math.max(partitions, page.getPartitions());
    }

    private synchronized void count(CancelTimerResponse response) {
        cancelled += response.getCount();
    }

    private synchronized long result() {
        if (forbidden > 0) {
            throw leaders.forbidden(
                    "cancelled " + cancelled + " of " + (cancelled + forbidden)
                            + " timers with this key; other users sent the rest, and only they or an administrator can cancel those");
        }
        return cancelled;
    }
}
