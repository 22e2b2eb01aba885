package io.raftmq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.raftmq.client.Await;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.proto.ProduceRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The producer option {@code partitionTimeSlice}. */
@Timeout(60)
class TimeSlicesTest {
    private static final Duration SLICE = Duration.ofMillis(200);
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final ProducerOptions BY_MINUTE =
            ProducerOptions.builder().partitionTimeSlice(MINUTE).build();
    private static final long ROUND_MS = 8 * 200;

    private final TimeSlices healthy = new TimeSlices("t", SLICE, partition -> true);

    private static List<Integer> chosen(TimeSlices slices, long fromMs, long stepMs, int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> slices.partitionAt(fromMs + i * stepMs, 8))
                .toList();
    }

    private static Message.Builder message() {
        return Message.builder("t").body("m");
    }

    private static int scheduledNow() {
        return new TimeSlices("t", MINUTE, partition -> true).partitionAt(System.currentTimeMillis(), 8);
    }

    @Test
    void eachPartitionGetsOneSliceOfARoundWhereverTheClockJumps() {
        for (long round : new long[] {1_000_000_000, 0, -5, 77}) {
            assertThat(chosen(healthy, round * ROUND_MS, 200, 8))
                    .containsExactlyInAnyOrder(0, 1, 2, 3, 4, 5, 6, 7)
                    .isEqualTo(chosen(healthy, round * ROUND_MS + 199, 200, 8));
        }
    }

    @Test
    void aPeriodicSenderReachesEveryPartition() {
        assertThat(chosen(healthy, 0, ROUND_MS, 100)).containsOnly(0, 1, 2, 3, 4, 5, 6, 7);
    }

    @Test
    void theOthersShareTheSlicesOfAnUnavailablePartition() {
        List<Integer> chosen = chosen(new TimeSlices("t", SLICE, partition -> partition != 2), 0, 200, 8_000);
        assertThat(chosen).doesNotContain(2);
        assertThat(chosen).filteredOn(partition -> partition == 3).hasSizeBetween(1_000, 1_400);
        assertThat(chosen(new TimeSlices("t", SLICE, partition -> false), 0, 200, 8))
                .isEqualTo(chosen(healthy, 0, 200, 8));
    }

    @Test
    void onlyUnboundMessagesFollowTheClock() {
        try (FakeCluster cluster = new FakeCluster(1);
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.createTopic("t", 8);
            for (int i = 0; i < 8; i++) {
                Producer producer = client.producer(BY_MINUTE);
                int before = scheduledNow();
                assertThat(producer.send(message().build()).partition()).isIn(before, scheduledNow());
                assertThat(producer.send(message().partition(i).build()).partition())
                        .isEqualTo(i);
                String key = "k" + i;
                for (Message.Builder bound : List.of(
                        message().messageGroup(key),
                        message().partitionKey(key),
                        message().dedupeKey(key))) {
                    assertThat(producer.send(bound.build()).partition()).isEqualTo(KeyedPartition.of(key, 8));
                }
            }
        }
    }

    @Test
    void aPartitionIsAvoidedWhileASendToItIsRetried() {
        try (FakeCluster cluster = new FakeCluster(1);
                RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            cluster.createTopic("t", 8);
            Producer producer = client.producer(BY_MINUTE);
            int busy = scheduledNow();
            cluster.broker(1)
                    .script(frame -> frame.api() == ApiKey.PRODUCE
                                    && frame.header(ProduceRequest.parser()).getPartition() == busy
                            ? Fault.refuse(ErrorCode.BUSY)
                            : null);
            CompletableFuture<SendReceipt> retried =
                    producer.sendAsync(message().partition(busy).build());
            Await.until("it is retried", () -> cluster.count(ApiKey.PRODUCE) > 1);
            assertThat(producer.send(message().build()).partition()).isNotEqualTo(busy);

            cluster.broker(1).script(frame -> null);
            retried.join();
            int before = scheduledNow();
            assertThat(producer.send(message().build()).partition()).isIn(before, scheduledNow());
        }
    }

    @Test
    void aSliceThatCannotWorkIsRefused() {
        for (ProducerOptions.Builder options : List.of(
                ProducerOptions.builder().partitionTimeSlice(Duration.ofNanos(1)),
                ProducerOptions.builder().partitionTimeSlice(SLICE.negated()),
                ProducerOptions.builder().partitionTimeSlice(SLICE).partitionSelector((message, partitions) -> 0))) {
            assertThatIllegalArgumentException().isThrownBy(options::build).withMessageContaining("partitionTimeSlice");
        }
    }
}
