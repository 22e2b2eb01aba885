package io.raftmq.broker.gateway.grpc.route;

import io.raftmq.client.wire.proto.GatewayGrpcStatus;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Which topics get FIFO sends from gRPC producers, and which get others. They need different routes, and a route query does not
 * tell. Nodes pass on what they have seen or heard. Thread-safe.
 */
public final class SendKinds {
    private final Set<Long> fifo = ConcurrentHashMap.newKeySet();
    private final Set<Long> unordered = ConcurrentHashMap.newKeySet();

    public void record(long topicUid, boolean hasMessageGroup) {
        Set<Long> topics = hasMessageGroup ? fifo : unordered;
        if (!topics.contains(topicUid)) { // unlike add, this takes no lock
            topics.add(topicUid);
        }
    }

    /** False before the topic's first send. */
    boolean isOnlyUnordered(long topicUid) {
        return unordered.contains(topicUid) && !fifo.contains(topicUid);
    }

    GatewayGrpcStatus.Builder addTo(GatewayGrpcStatus.Builder status) {
        return status.addAllFifoTopics(fifo).addAllUnorderedTopics(unordered);
    }

    /** Also forgets deleted topics. */
    void merge(GatewayGrpcStatus status, Predicate<Long> exists) {
        fifo.addAll(status.getFifoTopicsList());
        unordered.addAll(status.getUnorderedTopicsList());
        fifo.removeIf(exists.negate());
        unordered.removeIf(exists.negate());
    }
}
