package io.raftmq.broker.gateway.grpc.send;

import io.raftmq.broker.gateway.common.Availability;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.common.RetryKeys;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.grpc.session.Rpc;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.client.wire.proto.GatewayRetryKey;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.GatewayRetryRequest.Action;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Takes all attempts of a send to the same partition, through whichever node they come, so that it is stored once. Thread-safe. */
final class IdempotentSender {
    /** As long as partitions keep retry keys. */
    private static final long SEARCH_AFTER_GROWTH_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final int MAX_TOPICS = 10_000;

    private final GatewayServices node;
    private final MessageSender sender;
    /** By uid, for topics that have grown. */
    private final Map<Long, Size> sizes = new ConcurrentHashMap<>();

    private record Size(int partitions, long firstSeenNanos) {}

    IdempotentSender(GatewayServices node, MessageSender sender) {
        this.node = node;
        this.sender = sender;
    }

    boolean takes(Rpc rpc, Send send) {
        return RetryKeys.suit(send, node.api().image())
                && SdkIds.areUniqueToASend(rpc.client())
                && SdkIds.isGenerated(send.messages().get(0).uniqueId());
    }

    /** Call it on the client's loop. Only a FIFO send or one with a timer key keeps the partition that it names. */
    CompletableFuture<Send.Stored> send(Rpc rpc, Send send) {
        MessageRecord first = send.messages().get(0);
        // Containers can have equal MAC addresses and process ids, and so equal message ids.
        GatewayRetryKey key =
                RetryKeys.of(send, send.clientId() + "/" + first.deliverAtMs()).build();
        if (first.messageGroup() != null || send.timerKey() != null) {
            return sender.send(send.with(send.partition(), key), rpc::isGivenUp, SendHandler.leaderWait(rpc));
        }
        List<Integer> own = SdkIds.partitions(send.clientId(), Objects.requireNonNull(first.uniqueId()), send.topic());
        int partition = firstAvailable(send, own);
        if (own.size() == 1 || !mayJustHaveGrown(send.topic())) {
            return store(rpc, send.with(partition, key), 1);
        }
        GatewayRetryRequest find = GatewayRetryRequest.newBuilder()
                .setAction(Action.FIND)
                .addKeys(key)
                .build();
        return RetryKeys.search(node, rpc.client().loop(), send, own.subList(1, own.size()), find)
                .thenCompose(found ->
                        store(rpc, send.with(found.keySet().stream().findAny().orElse(partition), key), 1));
    }

    /** A partition that stays without a leader or has no room is passed over, although it may hold an earlier attempt. */
    private CompletableFuture<Send.Stored> store(Rpc rpc, Send send, int attempt) {
        return sender.send(send, rpc::isGivenUp, SendHandler.leaderWait(rpc, attempt))
                .exceptionallyComposeAsync(
                        thrown -> SendHandler.mayRetry(rpc, thrown, attempt)
                                ? store(
                                        rpc,
                                        send.with(
                                                insteadOf(send, send.partition()),
                                                Objects.requireNonNull(send.retryKey())),
                                        attempt + 1)
                                : CompletableFuture.failedFuture(thrown),
                        rpc.client().loop());
    }

    private int firstAvailable(Send send, List<Integer> own) {
        for (int partition : own) {
            if (isAvailable(send, partition)) {
                return partition;
            }
        }
        return insteadOf(send, own.get(0));
    }

    /** The next available partition, if possible with another leader: the metadata is slow to show that a node is down. */
    private int insteadOf(Send send, int partition) {
        int count = send.topic().writeQueues();
        long uid = send.topic().uid();
        int leader = node.api().leaderOf(uid, partition);
        List<Integer> available = IntStream.rangeClosed(1, count)
                .mapToObj(step -> (partition + step) % count)
                .filter(each -> isAvailable(send, each))
                .toList();
        return available.stream()
                .filter(each -> node.api().leaderOf(uid, each) != leader)
                .findFirst()
                .orElse(available.isEmpty() ? partition : available.get(0));
    }

    private boolean isAvailable(Send send, int partition) {
        return Availability.isAvailable(node.api(), send.topic(), partition);
    }

    private boolean mayJustHaveGrown(Topic topic) {
        Size size = sizes.get(topic.uid());
        if (size == null || size.partitions() != topic.writeQueues()) {
            if (sizes.size() >= MAX_TOPICS) {
                sizes.clear();
            }
            size = new Size(topic.writeQueues(), System.nanoTime());
            sizes.put(topic.uid(), size);
        }
        return System.nanoTime() - size.firstSeenNanos() < SEARCH_AFTER_GROWTH_NANOS;
    }
}
