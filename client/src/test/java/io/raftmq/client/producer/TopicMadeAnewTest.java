package io.raftmq.client.producer;

import static io.raftmq.client.producer.Sends.joinAll;
import static io.raftmq.client.producer.Sends.message;
import static io.raftmq.client.producer.Sends.sendNumbers;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.fake.FakeCluster;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A topic is deleted and made anew with another number of partitions, while a producer runs on. */
@Timeout(60)
class TopicMadeAnewTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final RaftMqClient client =
            RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap()).build());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void aTopicMadeAnewWithFewerPartitionsGetsNoMessagesForThoseItHadBefore() {
        cluster.createTopic("t", 8);
        Producer producer = client.producer(
                ProducerOptions.builder().deliveryTimeout(Duration.ofSeconds(5)).build());
        joinAll(sendNumbers(producer, 5));
        cluster.deleteTopic("t");
        cluster.createTopic("t", 4);
        producer.send(message(0, "learns of the new one"));
        for (int i = 0; i < 20; i++) {
            Message keyed = Message.builder("t").partitionKey("key " + i).build();
            assertThat(producer.send(keyed).partition()).isLessThan(4);
        }
        assertThat(producer.partitionCount("t")).isEqualTo(4);
    }

    @Test
    void messageGroupsOfATopicMadeAnewLieWhereEveryProducerSendsThem() {
        cluster.createTopic("t", 4);
        cluster.growTopic("t", 8);
        Producer old = client.producer();
        joinAll(sendNumbers(old, 5));
        cluster.deleteTopic("t");
        cluster.createTopic("t", 8);
        old.send(message(0, "learns of the new one"));
        Producer fresh = client.producer();
        for (int i = 0; i < 20; i++) {
            Message ordered = Message.builder("t").messageGroup("group " + i).build();
            assertThat(old.send(ordered).partition())
                    .isEqualTo(fresh.send(ordered).partition());
        }
    }

    @Test
    void aDeletedTopicIsCreatedAgainAsByANewProducer() {
        cluster.createTopic("t", 1);
        Producer producer = client.producer();
        producer.send(message(0, "first"));
        cluster.deleteTopic("t");
        producer.send(message(0, "second"));
        assertThat(cluster.topic("t").partition(0).bodies()).containsExactly("second");
    }

    @Test
    void aPartitionThatTheRecreatedTopicLacksIsRefusedBeforeTheTimeout() {
        cluster.createTopic("t", 3);
        Producer producer = client.producer(
                ProducerOptions.builder().deliveryTimeout(Duration.ofMinutes(5)).build());
        producer.send(message(2, "first"));
        cluster.deleteTopic("t");
        cluster.createTopic("t", 1);
        assertThatThrownBy(() -> producer.send(message(2, "second")))
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNKNOWN_PARTITION));
    }

    @Test
    void messagesWithoutAKeyMoveToAPartitionThatTheRecreatedTopicHas() {
        cluster.createTopic("t", 64);
        Producer producer = client.producer();
        producer.send(Message.builder("t").body("first").build());
        cluster.deleteTopic("t");
        cluster.createTopic("t", 1);
        assertThat(producer.send(Message.builder("t").body("second").build()).partition())
                .isZero();
    }

    @Test
    void aGrownTopicTakesItsNewPartitionsAtOnceAndKeepsItsDedupeKeysInPlace() {
        cluster.createTopic("t", 1);
        Producer producer = client.producer();
        producer.send(message(0, "first"));
        cluster.growTopic("t", 4);
        assertThat(producer.send(message(3, "second")).partition()).isEqualTo(3);
        for (int i = 0; i < 20; i++) {
            assertThat(producer.send(Message.builder("t").dedupeKey("key " + i).build())
                            .partition())
                    .isZero();
        }
    }

    /** It may be made anew, so the producer tries on; but who waited in vain is told why. */
    @Test
    void aTopicThatIsGoneIsNamedAsTheReason() {
        cluster.createTopic("t", 1);
        Producer producer = client.producer(
                ProducerOptions.builder().deliveryTimeout(Duration.ofSeconds(2)).build());
        producer.send(message(0, "stored"));
        cluster.autoCreate(false);
        cluster.deleteTopic("t");
        assertThatThrownBy(() -> producer.send(message(0, "nobody's")))
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.UNKNOWN_TOPIC));
    }
}
