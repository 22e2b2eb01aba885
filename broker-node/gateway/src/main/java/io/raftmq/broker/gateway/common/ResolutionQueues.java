package io.raftmq.broker.gateway.common;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.store.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Batches the commits and rollbacks of some partitions. They gather while earlier ones are in flight. After a batch of several half
 * messages, those that no client waits for also wait for the partition's next batch, whose Raft entry they then share. Each is a client's
 * request in flight, which bounds the queues. Owned by one event loop.
 */
final class ResolutionQueues {
    static final int MAX_WAIT_MS = 50;
    static final int MAX_BATCH = 256;

    private final EventExecutor loop;
    private final Function<List<Resolution>, CompletableFuture<List<TransactionEnded>>> call;
    /** Only those that are in use. */
    private final Map<GroupId, Queue> queues = new HashMap<>();

    private record Pending(Resolution resolution, CompletableFuture<TransactionEnded> result) {}

    /** @param call sends resolutions of one partition, producer group and user, and completes on the loop with a result for each */
    ResolutionQueues(EventExecutor loop, Function<List<Resolution>, CompletableFuture<List<TransactionEnded>>> call) {
        this.loop = loop;
        this.call = call;
    }

    /** From any thread. */
    CompletableFuture<TransactionEnded> add(Resolution resolution) {
        Pending pending = new Pending(resolution, new CompletableFuture<>());
        loop.execute(
                () -> queues.computeIfAbsent(resolution.partition(), Queue::new).add(pending));
        return pending.result();
    }

    /** The wait grows with the batch's size and latency, so that it is short on a cluster with little load. */
    void halvesStored(GroupId partition, int count, long tookNanos) {
        if (count > 1) {
            queues.computeIfAbsent(partition, Queue::new)
                    .hold(Math.min((count - 1) * tookNanos, TimeUnit.MILLISECONDS.toNanos(MAX_WAIT_MS)));
        }
    }

    /** Sends all that wait. Called before each batch of messages, which overtakes them only if their request is retried. */
    void flush(GroupId partition) {
        Queue queue = queues.get(partition);
        if (queue != null) {
            queue.flush();
        }
    }

    private final class Queue {
        private final GroupId partition;
        private final ArrayDeque<Pending> waiting = new ArrayDeque<>();
        private boolean awaited;
        private int inFlight;
        private @Nullable Future<?> hold;

        Queue(GroupId partition) {
            this.partition = partition;
        }

        void add(Pending pending) {
            waiting.add(pending);
            awaited |= pending.resolution().awaited();
            if (isReady()) {
                // After those that were read from the sockets in the same turn.
                loop.execute(this::advance);
            }
        }

        void hold(long nanos) {
            if (hold == null) {
                hold = loop.schedule(this::flush, nanos, TimeUnit.NANOSECONDS);
            }
        }

        private boolean isReady() {
            return waiting.size() >= MAX_BATCH || (inFlight == 0 && (hold == null || awaited));
        }

        private void advance() {
            if (isReady()) {
                flush();
            }
        }

        void flush() {
            if (hold != null) {
                hold.cancel(false);
                hold = null;
            }
            awaited = false;
            while (!waiting.isEmpty()) {
                send(take());
            }
            if (inFlight == 0) {
                queues.remove(partition, this);
            }
        }

        private List<Pending> take() {
            Resolution first = waiting.element().resolution();
            List<Pending> batch = new ArrayList<>();
            while (!waiting.isEmpty()
                    && batch.size() < MAX_BATCH
                    && sharesRequest(first, waiting.element().resolution())) {
                batch.add(waiting.remove());
            }
            return batch;
        }

        private void send(List<Pending> batch) {
            inFlight++;
            var unused = CompletableFuture.completedFuture(
                            batch.stream().map(Pending::resolution).toList())
                    .thenCompose(call)
                    .thenAccept(results -> {
                        for (int i = 0; i < batch.size(); i++) {
                            batch.get(i).result().complete(results.get(i));
                        }
                    })
                    .whenComplete((done, thrown) -> {
                        inFlight--;
                        loop.execute(this::advance);
                        if (thrown != null) {
                            batch.forEach(pending -> pending.result().completeExceptionally(Futures.cause(thrown)));
                        }
                    });
        }
    }

    private static boolean sharesRequest(Resolution first, Resolution next) {
        return first.producerGroup().equals(next.producerGroup()) && Objects.equals(first.user(), next.user());
    }
}
