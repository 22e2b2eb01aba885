package io.raftmq.broker.admin;

import io.prometheus.metrics.model.snapshots.Labels;
import io.raftmq.broker.admin.UsageRows.ConsumerRow;
import io.raftmq.broker.admin.UsageRows.TopicRow;
import io.raftmq.broker.config.BrokerConfig;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The traffic and lag metrics again, under the names and labels of a RocketMQ 5 broker. */
final class RocketMqNames {
    private RocketMqNames() {}

    static void add(Families to, BrokerConfig config, List<TopicRow> topicRows, List<ConsumerRow> consumerRows) {
        Labels node = Labels.of(
                "cluster",
                config.rocketMq().clusterName(),
                "node_type",
                "broker",
                "node_id",
                Integer.toString(config.nodeId()),
                "is_system",
                "false");
        Map<Labels, TopicRow> topics = new HashMap<>();
        topicRows.forEach(row -> topics.put(node.add("topic", row.stats().name()), row));
        to.counter(
                "rocketmq_messages_in",
                "Messages stored",
                topics,
                row -> row.sum(each -> each.in().messages()));
        to.counter(
                "rocketmq_throughput_in",
                "Bytes stored",
                topics,
                row -> row.sum(each -> each.in().bytes()));
        to.histogram("rocketmq_message_size", "Stored size of messages", topics, TopicRow::sizes);

        Map<Labels, ConsumerRow> consumers = new HashMap<>();
        consumerRows.forEach(row -> consumers.put(
                node.merge(Labels.of(
                        "topic",
                        row.topic(),
                        "consumer_group",
                        row.group(),
                        "is_retry",
                        Boolean.toString(row.isRetry()))),
                row));
        to.counter("rocketmq_messages_out", "Messages delivered", consumers, ConsumerRow::messagesOut);
        to.counter("rocketmq_throughput_out", "Bytes delivered", consumers, ConsumerRow::bytesOut);
        to.gauge(
                "rocketmq_consumer_lag_messages",
                "Messages not acknowledged",
                consumers,
                row -> row.backlog().lag());
        to.gauge(
                "rocketmq_consumer_ready_messages",
                "Messages ready for delivery",
                consumers,
                row -> row.backlog().ready());
        to.gauge(
                "rocketmq_consumer_inflight_messages",
                "Messages in flight",
                consumers,
                row -> row.backlog().inFlight());
        to.gauge(
                "rocketmq_consumer_lag_latency_milliseconds",
                "Age of the oldest message not acknowledged",
                consumers,
                row -> row.backlog().lagSeconds() * 1_000);
        to.gauge(
                "rocketmq_consumer_queueing_latency_milliseconds",
                "Age of the oldest message never delivered",
                consumers,
                row -> row.backlog().readySeconds() * 1_000);
    }
}
