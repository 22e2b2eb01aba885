package io.raftmq.broker.gateway.common;

import io.netty.channel.EventLoop;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.api.Caller;
import io.raftmq.broker.api.InflatedBodies;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.BatchKind;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.InitProducerRequest;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.client.wire.proto.QuotaKind;
import io.raftmq.client.wire.proto.TransactionEnded;
import io.raftmq.meta.model.PersistentMap;
import io.raftmq.meta.model.Quota;
import io.raftmq.store.GroupId;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The waiting sends of some partitions, with one batch in flight for each. A partition's batches have consecutive sequences,
 * so a resend is recognized. After a failure the next batch starts a new producer epoch, so a batch that was given up can never
 * be stored after its successor. Owned by one event loop.
 */
final class SendQueues {
    /** Forgetting a partition's position only costs it a new epoch. */
    private static final int MAX_POSITIONS = 8_192;

    private final GatewayServices node;
    private final EventLoop loop;
    private final ResolutionQueues resolutions;

    /** A partition is present while it has a batch in flight, or one is about to leave. */
    private final Map<GroupId, ArrayDeque<PendingSend>> waiting = new HashMap<>();

    /** Of the partitions whose last batch was stored, least recently used first. */
    private final Map<GroupId, Position> positions = new LinkedHashMap<>();
    /** The result of the last timed send, for partitions that are {@link #waiting}. */
    private final Map<GroupId, CompletableFuture<?>> lastTimers = new HashMap<>();

    private @Nullable CompletableFuture<Long> producerId;
    private int epoch;

    /** What a partition's next batch is stamped with. */
    private record Position(long producerId, int epoch, long sequence) {}

    SendQueues(GatewayServices node, EventLoop loop) {
        this.resolutions = new ResolutionQueues(loop, this::endTransactions);
        this.node = node;
        this.loop = loop;
    }

    /** From any thread. */
    CompletableFuture<Send.Stored> add(Send send, int bytes, BooleanSupplier givenUp, LeaderWait wait) {
        PendingSend pending = new PendingSend(send, bytes, wait, givenUp, new CompletableFuture<>());
        GroupId partition = send.topic().group(send.partition());
        loop.execute(() -> {
            ArrayDeque<PendingSend> queue = waiting.get(partition);
            if (queue == null) {
                queue = new ArrayDeque<>();
                waiting.put(partition, queue);
                // After the sends that were read from the sockets in the same turn.
                loop.execute(() -> sendNext(partition));
            }
            queue.add(pending);
            if (BatchKind.of(send.messages().get(0)) == BatchKind.TIMED) {
                lastTimers.put(partition, pending.result());
            }
        });
        return pending.result();
    }

    /** Completes once the timed sends added so far are stored or have failed, which their own callers learn. From any thread. */
    CompletableFuture<?> afterTimers(GroupId partition) {
        return CompletableFuture.supplyAsync(
                        () -> lastTimers.getOrDefault(partition, CompletableFuture.completedFuture(true)), loop)
                .thenCompose(last -> last.handle((stored, thrown) -> true));
    }

    EventLoop loop() {
        return loop;
    }

    ResolutionQueues resolutions() {
        return resolutions;
    }

    private CompletableFuture<List<TransactionEnded>> endTransactions(List<Resolution> batch) {
        return node.api()
                .call(node.admittedCaller(loop, () -> true, batch.get(0).user()), Resolution.request(batch))
                .thenApply(response -> response.header().getResultsList());
    }

    private void sendNext(GroupId partition) {
        ArrayDeque<PendingSend> queue = Objects.requireNonNull(waiting.get(partition));
        if (queue.isEmpty()) {
            waiting.remove(partition);
            lastTimers.remove(partition);
        } else {
            sendBatch(partition, queue);
        }
    }

    private void sendBatch(GroupId partition, ArrayDeque<PendingSend> queue) {
        SendBatch batch = SendBatch.take(queue, hasClientQuotas());
        long startNanos = System.nanoTime();
        LeaderSearch search = new LeaderSearch(
                batch,
                queue,
                Availability.isNew(node.api().image(), batch.first().topic(), partition.partition()));
        var unused = store(partition, batch, search).whenComplete((response, thrown) -> {
            if (thrown == null && batch.first().transaction() != null) {
                resolutions.halvesStored(partition, batch.sends(), System.nanoTime() - startNanos);
            }
            loop.execute(() -> sendNext(partition));
            if (thrown == null && !response.header().getRetryResponse().isEmpty()) {
                batch.completeRetries(RetryKeys.results(response.header()), queue);
            } else if (thrown == null) {
                batch.complete(response.header());
            } else {
                search.failed(Futures.cause(thrown));
            }
        });
    }

    private CompletableFuture<Response<ProduceResponse>> store(
            GroupId partition, SendBatch batch, LeaderSearch search) {
        Position position = positions.remove(partition);
        if (position == null) {
            return producerId().thenCompose(id -> produce(partition, batch, search, new Position(id, epoch++, 0)));
        }
        return CompletableFuture.completedFuture(position)
                .thenCompose(next -> produce(partition, batch, search, next))
                .exceptionallyCompose(thrown ->
                        isForgotten(thrown) ? store(partition, batch, search) : CompletableFuture.failedFuture(thrown));
    }

    /** Whether the batch was not stored because the partition no longer knows the ones before it, as after a long idle time. */
    private static boolean isForgotten(Throwable thrown) {
        return Futures.cause(thrown) instanceof CallFailedException failed
                && !failed.outcomeUnknown()
                && (failed.code() == ErrorCode.UNKNOWN_PRODUCER || failed.code() == ErrorCode.SEQUENCE_GAP);
    }

    private CompletableFuture<Response<ProduceResponse>> produce(
            GroupId partition, SendBatch batch, LeaderSearch search, Position at) {
        Send first = batch.first();
        ProduceRequest.Builder header = ProduceRequest.newBuilder()
                .setTopicUid(partition.topicUid())
                .setPartition(partition.partition())
                .addAllDelaysMs(batch.delaysMs())
                .setInflated(InflatedBodies.isWidened(first.topic()));
        if (first.transaction() != null) {
            header.setTransaction(first.transaction());
        }
        String timerKey = first.timerKey();
        if (timerKey != null) {
            header.setTimerKey(timerKey);
        }
        if (!batch.retryKeys().isEmpty()) {
            header.setRetryRequest(GatewayRetryRequest.newBuilder()
                    .setNode(node.config().nodeId())
                    .addAllKeys(batch.retryKeys())
                    .build()
                    .toByteString());
        }
        ByteBuffer payload = batch.encode(at.producerId(), at.epoch(), at.sequence());
        resolutions.flush(partition);
        Caller caller = node.admittedCaller(loop, batch::isWanted, first.user());
        caller.nameClient(first.clientId());
        return node.api()
                .call(
                        caller,
                        Request.of(ApiKey.PRODUCE, header.build())
                                .withPayload(payload)
                                .withTimeout(LeaderWait.LONGEST)
                                .retryingIf(search::continuesAfter))
                .thenApply(response -> {
                    if (!response.header().getRetryResponse().isEmpty()) {
                        // An earlier delivery of this request may have used the sequence, so a new epoch follows.
                        return response;
                    }
                    positions.put(
                            partition, new Position(at.producerId(), at.epoch(), at.sequence() + batch.messages()));
                    if (positions.size() > MAX_POSITIONS) {
                        positions.remove(positions.keySet().iterator().next());
                    }
                    return response;
                });
    }

    private CompletableFuture<Long> producerId() {
        CompletableFuture<Long> id = producerId;
        if (id == null || id.isCompletedExceptionally() || (id.isDone() && epoch == Integer.MAX_VALUE)) {
            epoch = 0;
            id = node.callAsNode(loop, Request.of(ApiKey.INIT_PRODUCER, InitProducerRequest.getDefaultInstance()))
                    .thenApply(response -> response.header().getProducerId());
            producerId = id;
        }
        return id;
    }

    private boolean hasClientQuotas() {
        PersistentMap<String, Quota> quotas = node.api().image().quotas();
        return !quotas.isEmpty() && quotas.values().stream().anyMatch(quota -> quota.kind() == QuotaKind.QUOTA_CLIENT);
    }
}
