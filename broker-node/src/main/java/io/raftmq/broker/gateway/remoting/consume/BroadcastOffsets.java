package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.client.wire.proto.ClassicAction;
import io.raftmq.client.wire.proto.ClassicQueueRequest;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.record.FeatureLevel;
import java.util.concurrent.CompletableFuture;

/**
 * A broadcasting consumer keeps its offsets in a file, by topic name. If a topic was recreated after the group subscribed, its
 * partitions record which clients have read them. Any other client's offset is of a deleted topic, unless this node has just given it.
 */
final class BroadcastOffsets {
    private static final int AWAIT_HEARTBEAT_MS = 500;

    private final QueueCalls queues;
    private final ConnectionMemory<Queue, Long> given = new ConnectionMemory<>();
    private final ConnectionMemory<Reader, Boolean> recorded = new ConnectionMemory<>();

    private record Queue(long topicUid, int partition) {}

    private record Reader(String group, Queue queue) {}

    BroadcastOffsets(QueueCalls queues) {
        this.queues = queues;
    }

    /** Notes and returns an offset that a client has asked for, as it does when its file has none. */
    long give(Exchange exchange, Topic topic, long offset) {
        given.put(
                exchange.connection(), new Queue(topic.uid(), exchange.request().integer("queueId")), offset);
        return offset;
    }

    /**
     * Whether the pull's offset is of this topic. The partition is asked once for each connection.
     *
     * @param continues the offset came from a response to a pull
     */
    CompletableFuture<Boolean> isCurrent(Pull pull, Topic topic, boolean continues) {
        Reader reader = new Reader(pull.group(), new Queue(topic.uid(), pull.partition()));
        if (!pull.followsResponses()
                || pull.exchange().image().featureLevel() < FeatureLevel.MEMBER_SUBSCRIPTIONS
                || !PullPositions.isRecreated(pull.exchange(), pull.group(), topic)
                || recorded.get(pull.connection(), reader) != null) {
            return CompletableFuture.completedFuture(true);
        }
        Long asked = given.get(pull.connection(), reader.queue());
        // A lite pull consumer asks for the end before it seeks.
        boolean current =
                continues || pull.offset() == 0 || (asked != null && (asked == pull.offset() || !pull.isPush()));
        String client = pull.connection().clientId();
        if (client.isEmpty()) {
            return current
                    ? CompletableFuture.completedFuture(true)
                    : pull.exchange().after(AWAIT_HEARTBEAT_MS).thenApply(due -> {
                        throw new RefusedException(
                                ResponseCode.FLOW_CONTROL, "the consumer continues after its next heartbeat");
                    });
        }
        ClassicQueueRequest resume = QueueCalls.request(
                        ClassicAction.CLASSIC_RESUME, pull.group(), topic, pull.partition())
                .setClientId(client)
                .setOffset(current ? 0 : pull.offset())
                .build();
        return queues.call(pull.exchange(), resume, PullPositions.TIMEOUT).thenApply(queue -> {
            if (!queue.getResetPending()) {
                recorded.put(pull.connection(), reader, true);
            }
            return !queue.getResetPending();
        });
    }
}
