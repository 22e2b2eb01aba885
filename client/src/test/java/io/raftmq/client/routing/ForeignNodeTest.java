package io.raftmq.client.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.wire.ApiKey;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Another cluster, or another node, listens at an address that the client knows. */
@Timeout(60)
class ForeignNodeTest {
    private static final Message MESSAGE = Message.builder("t").body("m").build();

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private static void assertWrongCluster(ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining("cluster other")
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.WRONG_CLUSTER));
    }

    @Test
    void anotherClusterIsSentNothing() {
        cluster.createTopic("t", 1);
        Producer producer = client.producer(
                ProducerOptions.builder().deliveryTimeout(Duration.ofMinutes(5)).build());
        producer.send(MESSAGE);
        SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("g")
                .subscribe("t")
                .startFrom(StartFrom.earliest())
                .build());
        MessageView leased = consumer.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(30))
                .get(0);

        cluster.id = "other";
        cluster.broker(1).breakConnections();

        assertWrongCluster(() -> producer.send(MESSAGE));
        assertWrongCluster(() -> consumer.ack(leased));
        assertWrongCluster(() -> client.admin().deleteTopic("t"));
        assertThat(cluster.count(ApiKey.PRODUCE)).isEqualTo(1);
        assertThat(cluster.count(ApiKey.ACK) + cluster.count(ApiKey.DELETE_TOPIC))
                .isZero();
    }

    @Test
    void anotherNodeAtTheLeadersAddressIsSentNothing() {
        cluster.createTopic("t", 1);
        cluster.broker(1).claimedNodeId = 7;
        Producer producer = client.producer(
                ProducerOptions.builder().deliveryTimeout(Duration.ofSeconds(3)).build());
        assertThatThrownBy(() -> producer.send(MESSAGE)).hasMessageContaining("is node 7, not node 1");
        assertThat(cluster.count(ApiKey.PRODUCE)).isZero();
    }
}
