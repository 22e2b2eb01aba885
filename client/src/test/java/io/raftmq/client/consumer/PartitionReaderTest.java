package io.raftmq.client.consumer;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A position belongs to the topic that was read: committed to another one of its name, it would skip that one's first messages. */
@Timeout(60)
class PartitionReaderTest {
    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeCluster.Topic first = cluster.createTopic("t", 1);
    private final Calls calls = new Calls(cluster);
    private final CountDownLatch heardOfTheNext = new CountDownLatch(1);
    private final PartitionReader reader = new PartitionReader(
            new TopicPartition("t", 0),
            PartitionReader.ANY_TOPIC,
            new ReadAhead(1 << 20, 1 << 20),
            "",
            calls.leaders,
            null,
            this::changed);

    @AfterEach
    void close() {
        calls.close();
        cluster.close();
    }

    private void changed() {
        if (requireNonNull(calls.routes.peek("t")).uid() != first.uid) {
            heardOfTheNext.countDown();
        }
    }

    private void send(String body) {
        try (RaftMqClient client = RaftMqClient.connect(calls.options)) {
            client.producer().send(Message.builder("t").body(body).build());
        }
    }

    private MessageView next() {
        List<MessageView> polled = new ArrayList<>();
        Await.until("a message is polled", () -> {
            reader.poll(polled, 1);
            return !polled.isEmpty();
        });
        return polled.get(0);
    }

    private long tiedTo() {
        return requireNonNull(reader.tie(FailureCode.UNKNOWN_TOPIC)).topicUid();
    }

    @Test
    void onlyAPollMovesOnToATopicThatWasMadeAnew() throws Exception {
        send("old");
        reader.seek(0);
        next();

        FakeCluster.Topic second = cluster.createTopic("t", 1);
        send("new");
        heardOfTheNext.await();
        assertThat(reader.position()).isEqualTo(1);
        assertThat(tiedTo()).isEqualTo(first.uid);

        assertThat(next().offset()).isZero();
        assertThat(tiedTo()).isEqualTo(second.uid);
    }

    @Test
    void whatAFailedPollHadTakenIsReadAgain() {
        send("a");
        send("b");
        send("c");
        reader.seek(0);
        next();
        reader.mark();
        next();
        reader.returnToMark();
        assertThat(reader.position()).isEqualTo(1);
        assertThat(next().bodyAsString()).isEqualTo("b");
    }

    @Test
    void whatCameDamagedIsReadAgainFromTheSameTopic() {
        send("whole");
        send("damaged");
        byte[] stored = first.partition(0).log().get(1).bytes();
        stored[stored.length - 1] ^= 1;
        reader.seek(0);
        next();
        cluster.broker(1)
                .script(frame -> frame.api() == ApiKey.FETCH ? new Fault.Hold(new CompletableFuture<>()) : null);

        reader.poll(new ArrayList<>(), 1);

        assertThat(reader.position()).isEqualTo(1);
        assertThat(tiedTo()).isEqualTo(first.uid);
    }
}
