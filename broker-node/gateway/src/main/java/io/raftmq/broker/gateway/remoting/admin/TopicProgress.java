package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.route.QueueTables;
import java.util.List;

/**
 * A group's progress in one topic.
 *
 * @param name as clients write it
 * @param rate consumed messages per second
 */
record TopicProgress(String name, boolean ordered, List<QueueProgress> queues, double rate) {
    /** A topic that is created on first use has one empty queue until then. */
    static TopicProgress ofImplicitTopic(String name) {
        return new TopicProgress(name, false, List.of(new QueueProgress(0, 0, 0, 0, 0, -1, 0, 0, false)), 0);
    }

    boolean started() {
        return queues.stream().anyMatch(QueueProgress::started);
    }

    /** RocketMQ's {@code ConsumeStats}. */
    static ObjectNode consumeStats(List<TopicProgress> topics) {
        return QueueTables.offsetTable(topics.stream()
                        .flatMap(topic -> topic.queues.stream().map(topic::row))
                        .toList())
                .put(
                        "consumeTps",
                        topics.stream().mapToDouble(TopicProgress::rate).sum());
    }

    private String row(QueueProgress queue) {
        return QueueTables.entry(
                name,
                queue.partition(),
                JsonBody.object()
                        .put("brokerOffset", queue.end())
                        .put("consumerOffset", queue.consumed())
                        .put("pullOffset", queue.pulled())
                        .put("lastTimestamp", queue.consumedMs()));
    }
}
