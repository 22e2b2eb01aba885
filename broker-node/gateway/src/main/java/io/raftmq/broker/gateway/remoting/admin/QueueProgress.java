package io.raftmq.broker.gateway.remoting.admin;

import io.raftmq.broker.api.Request;
import io.raftmq.broker.gateway.common.FanOut;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchOffsetRequest;
import io.raftmq.client.wire.proto.FetchOffsetResponse;
import io.raftmq.client.wire.proto.ListOffsetsRequest;
import io.raftmq.client.wire.proto.ListOffsetsResponse;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * A group's progress in one partition, for groups of every mode.
 *
 * @param consumed the end offset minus the group's lag
 * @param delivered where the next delivery begins
 * @param pulled where a classic consumer last pulled, if that is beyond {@code delivered}
 * @param oldestUnacked of a shared group; -1 if it has none. Of a lite group, a lower bound
 * @param consumedMs the store time of the last message delivered; 0 if unknown
 * @param nextMs the store time of the next message to deliver; 0 if there is none
 * @param started whether the group has any progress here; if not, the offsets are the partition's first
 */
record QueueProgress(
        int partition,
        long end,
        long consumed,
        long delivered,
        long pulled,
        long oldestUnacked,
        long consumedMs,
        long nextMs,
        boolean started) {
    static CompletableFuture<List<QueueProgress>> read(Exchange exchange, Topic topic, String group) {
        return FanOut.partitions(
                topic.partitions(), exchange.connection().loop(), partition -> read(exchange, topic, group, partition));
    }

    static CompletableFuture<QueueProgress> read(Exchange exchange, Topic topic, String group, int partition) {
        FetchOffsetRequest header = FetchOffsetRequest.newBuilder()
                .setGroup(group)
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setWithTime(true)
                .build();
        return exchange.call(Request.of(ApiKey.FETCH_OFFSET, header))
                .thenApply(response -> of(partition, response.header()));
    }

    /** The partition's first and end offsets, with their times. */
    static CompletableFuture<ListOffsetsResponse> bounds(Exchange exchange, Topic topic, int partition) {
        ListOffsetsRequest header = ListOffsetsRequest.newBuilder()
                .setTopicUid(topic.uid())
                .setPartition(partition)
                .setLatest(true)
                .setWithTimes(true)
                .build();
        return exchange.call(Request.of(ApiKey.LIST_OFFSETS, header)).thenApply(response -> response.header());
    }

    /** Whether a reset to this offset moves the group back, and skips no unacknowledged message. */
    boolean isRewind(long offset) {
        return offset < delivered && (oldestUnacked < 0 || offset <= oldestUnacked);
    }

    private static QueueProgress of(int partition, FetchOffsetResponse found) {
        long next = found.hasShared() ? found.getShared().getCursor() : found.getOffset();
        long oldestUnacked = found.getShared().hasFinishedBelow()
                ? found.getShared().getFinishedBelow()
                : found.getShared().getOldestOutstanding();
        long delivered = Math.max(next, found.getLogStartOffset());
        return new QueueProgress(
                partition,
                found.getEndOffset(),
                delivered - found.getShared().getOutstanding(),
                delivered,
                Math.max(delivered, found.getPulledOffset()),
                found.hasShared() ? oldestUnacked : -1,
                found.getConsumedStoreTimeMs(),
                found.getNextStoreTimeMs(),
                next >= 0);
    }
}
