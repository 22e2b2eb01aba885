package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The node that a client asks first has not heard of a new leader or a recreated topic; or no node answers at all. */
@Timeout(60)
class LaggingNodeTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    private final FakeCluster cluster = new FakeCluster(3);
    private final RaftMqClient client =
            RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap()).build());
    private final Producer producer = client.producer();

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private void send(int count) {
        for (int i = 0; i < count; i++) {
            producer.send(Message.builder("t").partition(0).body("m" + i).build());
        }
    }

    private FakeCluster.Topic makeAnew() {
        cluster.createTopic("t", 1);
        cluster.broker(1).remember("t");
        cluster.deleteTopic("t");
        FakeCluster.Topic next = cluster.createTopic("t", 1);
        cluster.lead("t", 0, 2);
        return next;
    }

    private static List<Long> poll(PullConsumer consumer, int count) {
        List<Long> offsets = new ArrayList<>();
        while (offsets.size() < count) {
            consumer.poll(Duration.ofMillis(100)).stream()
                    .map(MessageView::offset)
                    .forEach(offsets::add);
        }
        return offsets;
    }

    @Test
    void anotherOneTellsProducersOfTheTopic() {
        FakeCluster.Topic next = makeAnew();
        send(3);
        assertThat(next.partition(0).bodies()).containsExactly("m0", "m1", "m2");
    }

    @Test
    void aProducerLeavesTwoNodesThatStillBelieveInAFormerLeader() {
        FakeCluster.Topic topic = cluster.createTopic("t", 1);
        cluster.lead("t", 0, 3);
        cluster.broker(1).remember("t");
        cluster.broker(3).remember("t");
        cluster.lead("t", 0, 2);
        send(1);
        assertThat(topic.partition(0).bodies()).containsExactly("m0");
    }

    @Test
    void nobodyIsMovedBackToTheDeletedTopic() {
        makeAnew();
        send(3);
        try (PullConsumer consumer =
                client.pullConsumer(PullConsumerOptions.builder().group("g").build())) {
            consumer.assign(Set.of(PARTITION));
            consumer.seek(PARTITION, 0);
            assertThat(poll(consumer, 3)).containsExactly(0L, 1L, 2L);
            cluster.lead("t", 0, 3);
            cluster.broker(2).breakConnections();
            send(2);
            assertThat(poll(consumer, 2)).containsExactly(3L, 4L);
        }
    }

    @Test
    void whatWasReadOfADeletedTopicIsNotCommittedToTheNextOne() {
        cluster.createTopic("t", 1);
        send(3);
        try (PullConsumer consumer =
                client.pullConsumer(PullConsumerOptions.builder().group("g").build())) {
            consumer.assign(Set.of(PARTITION));
            consumer.seek(PARTITION, 0);
            assertThat(poll(consumer, 3)).hasSize(3);
            cluster.deleteTopic("t");
            cluster.createTopic("t", 1);
            send(10);
            assertThatThrownBy(consumer::commit)
                    .isInstanceOfSatisfying(
                            RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNKNOWN_TOPIC));
            assertThat(consumer.committed(PARTITION).orElse(0)).isZero();
        }
    }

    @Test
    void noNodeKeepsTheFirstSendLongerThanItIsToBlock() {
        cluster.createTopic("t", 1);
        CompletableFuture<Void> never = new CompletableFuture<>();
        for (int node = 1; node <= 3; node++) {
            cluster.broker(node).script(frame -> frame.api() == ApiKey.METADATA ? new Fault.Hold(never) : null);
        }
        Producer hasty = client.producer(
                ProducerOptions.builder().maxBlock(Duration.ofMillis(50)).build());
        assertThatThrownBy(() -> hasty.send(Message.of("t", new byte[1])))
                .isInstanceOfSatisfying(RaftMqException.class, e -> {
                    assertThat(e.code()).isEqualTo(FailureCode.TIMED_OUT);
                    assertThat(e.outcomeUnknown()).isFalse();
                    assertThat(e).hasMessageContaining("the route of topic t");
                });
    }
}
