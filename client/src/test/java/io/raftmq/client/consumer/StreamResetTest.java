package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.Message;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A group's offset is reset while its consumer works on what it has polled: none of that is committed over the reset. */
@Timeout(60)
class StreamResetTest {
    private static final TopicPartition P0 = new TopicPartition("t", 0);
    private static final long RESET_TO = 10;

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
    /** The fake keeps one offset for a group and its members. */
    private final PullConsumer operator =
            client.pullConsumer(PullConsumerOptions.builder().group("g").build());

    StreamResetTest() {
        cluster.createTopic("t", 1);
        send(RESET_TO);
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private void send(long count) {
        try (var producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(Message.builder("t").body("m").build());
            }
        }
    }

    private static void poll(StreamConsumer consumer) {
        Await.until(
                "it has polled", () -> !consumer.poll(Duration.ofMillis(100)).isEmpty());
    }

    /** It has polled, and then learnt of the reset from a commit. */
    private StreamConsumer overtaken(Duration autoCommit) {
        StreamConsumer consumer = client.streamConsumer(StreamConsumerOptions.builder("g")
                .subscribe("t")
                .broadcast("one")
                .startFrom(StartFrom.earliest())
                .maxPollMessages(3)
                .autoCommit(autoCommit)
                .build());
        poll(consumer);
        operator.commit(Map.of(P0, RESET_TO));
        cluster.broker(1).next(ApiKey.COMMIT_OFFSET, 1, Fault.refuse(ErrorCode.POSITION_RESET));
        consumer.commit(Map.of(P0, 1L));
        Await.until("it stands where the group was reset to", () -> {
            try {
                return consumer.position(P0) == RESET_TO;
            } catch (RaftMqException notYet) {
                return false;
            }
        });
        return consumer;
    }

    @Test
    void offsetsCountAgainOnceAMessageOfAfterTheResetWasPolled() {
        StreamConsumer consumer = overtaken(Duration.ZERO);
        consumer.commit(Map.of(P0, 2L));
        assertThat(consumer.poll(Duration.ZERO)).isEmpty();
        consumer.commit(Map.of(P0, 3L));
        assertThat(operator.committed(P0)).hasValue(RESET_TO);

        send(1);
        poll(consumer);
        consumer.commit(Map.of(P0, RESET_TO + 1));
        assertThat(operator.committed(P0)).hasValue(RESET_TO + 1);
    }

    @Test
    void orOnceTheApplicationHasChosenAPosition() {
        StreamConsumer consumer = overtaken(Duration.ZERO);
        consumer.seek(P0, 5);
        consumer.commit(Map.of(P0, 5L));
        assertThat(operator.committed(P0)).hasValue(5);
    }

    @Test
    void aCloseFromAnotherThreadLeavesTheResetAsItIs() {
        StreamConsumer consumer = overtaken(Duration.ofHours(1));
        CompletableFuture.runAsync(consumer::close).join();
        assertThat(operator.committed(P0)).hasValue(RESET_TO);
    }
}
