package io.raftmq.broker.gateway.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.raftmq.client.wire.proto.TransactionEnd;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ResolutionQueuesTest {
    private static final GroupId PARTITION = new GroupId(1, 0);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final List<List<Long>> requests = new ArrayList<>();
    private final List<CompletableFuture<List<TransactionEnded>>> responses = new ArrayList<>();
    private final ResolutionQueues queues = new ResolutionQueues(channel.eventLoop(), batch -> {
        requests.add(batch.stream().map(each -> each.end().getId()).toList());
        responses.add(new CompletableFuture<>());
        return responses.get(responses.size() - 1);
    });
    private final List<CompletableFuture<TransactionEnded>> results = new ArrayList<>();

    @BeforeEach
    void freezeTime() {
        channel.freezeTime();
    }

    @Test
    void aLoneOneLeavesAtOnceAndLaterOnesShareARequestPerProducerGroup() {
        queues.halvesStored(PARTITION, 1, SECOND);
        add(false, "a", "a", "a", "b");
        assertThat(requests).containsExactly(List.of(0L));

        respond(0);
        assertThat(requests).containsExactly(List.of(0L), List.of(1L, 2L), List.of(3L));
        respond(2);
        respond(1);
        assertThat(results).map(result -> result.getNow(null).getOffset()).containsExactly(0L, 1L, 2L, 3L);
    }

    @Test
    void aFailureReachesOnlyItsOwnRequest() {
        add(true, "a", "a");
        responses.get(0).completeExceptionally(new IllegalStateException("no leader"));
        channel.runPendingTasks();
        respond(1);

        assertThat(results.get(0)).isCompletedExceptionally();
        assertThat(results.get(1)).isCompleted();
    }

    @Test
    void unawaitedOnesLeaveWithTheNextBatchOrAfterTheLimit() {
        queues.halvesStored(PARTITION, 2, SECOND);
        add(false, "a", "a");
        assertThat(requests).isEmpty();
        queues.flush(PARTITION);
        assertThat(requests).containsExactly(List.of(0L, 1L));

        queues.halvesStored(PARTITION, 2, SECOND);
        respond(0);
        add(false, "a");
        assertThat(requests).hasSize(1);
        channel.advanceTimeBy(ResolutionQueues.MAX_WAIT_MS, TimeUnit.MILLISECONDS);
        channel.runPendingTasks();
        assertThat(requests).last().isEqualTo(List.of(2L));
    }

    @Test
    void anAwaitedOneOrAFullBatchEndsTheWait() {
        queues.halvesStored(PARTITION, 2, SECOND);
        add(false, "a");
        add(true, "a");
        assertThat(requests).containsExactly(List.of(0L, 1L));

        for (int i = 0; i < ResolutionQueues.MAX_BATCH; i++) {
            add(false, "a");
        }
        assertThat(requests).map(List::size).containsExactly(2, ResolutionQueues.MAX_BATCH);
    }

    private void add(boolean awaited, String... producerGroups) {
        for (String group : producerGroups) {
            TransactionEnd end =
                    TransactionEnd.newBuilder().setId(results.size()).build();
            results.add(queues.add(new Resolution(PARTITION, group, null, end, awaited)));
            channel.runPendingTasks();
        }
    }

    private void respond(int request) {
        responses
                .get(request)
                .complete(requests.get(request).stream()
                        .map(id -> TransactionEnded.newBuilder().setOffset(id).build())
                        .toList());
        channel.runPendingTasks();
    }
}
