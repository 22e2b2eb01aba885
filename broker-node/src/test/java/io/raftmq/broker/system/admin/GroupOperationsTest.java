package io.raftmq.broker.system.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Dead letters of groups that read by offset, and what an operator sees of a group's lag, on one node. */
@Tag("cluster")
@Timeout(120)
class GroupOperationsTest {

    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(1, Map.of("retention.check", "1s"));

    private static RaftMqClient client;
    private static Producer producer;

    @BeforeAll
    static void start() {
        client = cluster.client();
        producer = client.producer();
    }

    private static long topic(String name) {
        return client.admin()
                .createTopic(name, 1, TopicSettings.defaults().withReplicationFactor(1))
                .uid();
    }

    private static void send(String topic, String... bodies) {
        producer.sendBatch(Stream.of(bodies)
                .map(body -> Message.builder(topic).body(body).build())
                .toList());
    }

    private static PushConsumerOptions.Builder group(String name, String topic) {
        return PushConsumerOptions.builder(name).subscribe(topic).startFrom(StartFrom.earliest());
    }

    private static void consumeAll(PushConsumerOptions.Builder options, int count) throws Exception {
        try (PushConsumer consumer = client.pushConsumer(options.build(), message -> ConsumeResult.SUCCESS)) {
            consumer.start();
            Nodes.await("consumed", () -> consumer.stats().succeeded() >= count);
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"QUEUE_BOUND", "EXCLUSIVE"})
    void exhaustedMessagesBecomeDeadLetters(PushMode mode) throws Exception {
        String name = mode.name();
        topic(name);
        send(name, "ok", "fails", "rejected", "ok");
        PushConsumerOptions options = group(name, name)
                .mode(mode)
                .orderly(true)
                .attempts(2)
                .retryDelays(List.of(Duration.ofMillis(10)))
                .build();
        try (PushConsumer consumer = client.pushConsumer(options, message -> switch (message.bodyAsString()) {
            case "fails" -> ConsumeResult.RETRY;
            case "rejected" -> ConsumeResult.DEAD_LETTER;
            default -> ConsumeResult.SUCCESS;
        })) {
            consumer.start();
            Nodes.await("all are handled", () -> consumer.stats().succeeded() == 2);
        }
        Admin admin = client.admin();
        assertThat(admin.groupProgress(name, name).get(0).offset()).isEqualTo(4);
        assertThat(admin.deadLetters(name, DeadLetterFilter.all(), null, 10).letters())
                .extracting(letter -> letter.message().bodyAsString() + " " + letter.reason() + " " + letter.attempts())
                .containsExactly("fails FAILED 2", "rejected REJECTED 1");
        assertThat(admin.trace(new TopicPartition(name, 0), 1).toString()).contains("DEAD");
        consumeAll(group(name + "-reader", "%DLQ%" + name), 2);
        assertThatThrownBy(() -> admin.resendDeadLetters(name, DeadLetterFilter.all()))
                .hasMessageContainingAll("WRONG_GROUP_MODE", "%DLQ%" + name, "reset");
        assertThat(admin.deleteDeadLetters(name, DeadLetterFilter.all())).isEqualTo(2);
    }

    @Test
    void metricsLeaveOutATopicThatTheGroupHasGivenUp() throws Exception {
        topic("kept");
        topic("dropped");
        send("kept", "1");
        send("dropped", "1");
        consumeAll(group("moved", "kept").subscribe("dropped").revision(1), 2);
        consumeAll(group("stays", "dropped"), 1);
        consumeAll(group("moved", "kept").revision(2), 0);
        send("kept", "2");
        send("dropped", "2", "3", "4");
        awaitMetric("raftmq_group_lag{group=\"stays\"}", 3);
        awaitMetric("raftmq_group_lag{group=\"moved\"}", 1);

        client.admin().alterTopic("dropped", 1, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
        awaitMetric("raftmq_group_skipped_messages_total{group=\"stays\"}", 3);
        awaitMetric("raftmq_group_skipped_messages_total{group=\"moved\"}", 0);
    }

    /** A scrape lacks a group's series until one of its partitions has been sampled. */
    private static void awaitMetric(String series, double value) throws Exception {
        Nodes.await(series + " is " + value, () -> {
            try {
                return cluster.metric(series) == value;
            } catch (NoSuchElementException absent) {
                return false;
            }
        });
    }

    @Test
    void aBroadcastGroupsProgressNamesItsSlowestMember() throws Exception {
        topic("news");
        send("news", "1");
        consumeAll(group("all", "news").broadcast("gone"), 1);
        send("news", "2");
        consumeAll(group("all", "news").broadcast("current"), 2);
        assertThat(client.admin().groupProgress("all", "news").get(0).slowestMember())
                .isEqualTo("gone");
    }
}
