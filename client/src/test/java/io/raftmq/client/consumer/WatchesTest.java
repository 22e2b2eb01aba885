package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Await;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** How a simple consumer waits for several partitions. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD) // a join is deaf to interrupts
class WatchesTest {
    private static final int PARTITIONS = 3;
    private static final Duration LEASE = Duration.ofSeconds(30);
    /** Longer than a test may take. */
    private static final Duration LONG = Duration.ofMinutes(5);

    private static final SimpleConsumerOptions OPTIONS = SimpleConsumerOptions.builder("g")
            .subscribe("t")
            .startFrom(StartFrom.earliest())
            .build();

    private final FakeCluster cluster = new FakeCluster(1);
    private final FakeCluster.Topic topic = cluster.createTopic("t", PARTITIONS);
    private final RaftMqClient client = RaftMqClient.connect(
            ClientOptions.builder(cluster.bootstrap()).requestTimeout(LONG).build());
    private final Producer producer = client.producer();
    private final SimpleConsumer consumer = client.simpleConsumer(OPTIONS);
    private final List<ReceiveRequest> requests = new CopyOnWriteArrayList<>();
    /** Watches are held here, and the client is patient: none runs out, and wakes a receive that a test wants woken otherwise. */
    private final List<CompletableFuture<Void>> gates =
            Stream.generate(CompletableFuture<Void>::new).limit(PARTITIONS).toList();

    private volatile Function<ReceiveRequest, @Nullable Fault> faults =
            request -> request.getWatch() ? new Fault.Hold(gates.get(request.getPartition())) : null;

    @BeforeEach
    void listen() {
        cluster.brokers.get(0).script(frame -> {
            if (frame.api() != ApiKey.RECEIVE) {
                return null;
            }
            ReceiveRequest request = frame.header(ReceiveRequest.parser());
            Fault fault = faults.apply(request);
            requests.add(request);
            return fault;
        });
    }

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    @Test
    void aMessageCostsOneAskOfItsOwnPartition() {
        CompletableFuture<List<MessageView>> waiting = waitingForAll(10);
        offer(1, 1);
        assertThat(waiting.join()).hasSize(1);
        Await.until("it is watched again", () -> partitionsOf(true).contains(1));
        assertThat(partitionsOf(false)).containsExactly(1);
    }

    @Test
    void whatIsWatchedForNobodyStaysOnOffer() {
        CompletableFuture<List<MessageView>> waiting = waitingForAll(1);
        offer(0, 1);
        assertThat(waiting.join()).hasSize(1);
        offer(2, 1);
        assertThat(Objects.requireNonNull(topic.partition(2).groups.get("g")).outstanding())
                .isZero();
        assertThat(consumer.receive(1, LEASE, LONG))
                .extracting(MessageView::attempt)
                .containsExactly(1);
    }

    @Test
    void aReceiveDoesNotEndEmptyOnTheWordOfAWatch() {
        CompletableFuture<List<MessageView>> waiting = waitingForAll(1);
        offer(0, 1);
        assertThat(waiting.join()).hasSize(1);
        send(1, 1);
        assertThat(consumer.receive(1, LEASE, Duration.ZERO)).hasSize(1);
        send(2, 1);
        assertThat(consumer.receive(1, LEASE, Duration.ofMillis(50))).hasSize(1);
    }

    @Test
    void oneWatchServesAllWhoWait() {
        CompletableFuture<List<MessageView>> first = waitingForAll(1);
        CompletableFuture<List<MessageView>> second = consumer.receiveAsync(1, LEASE, LONG);
        CompletableFuture<List<MessageView>> third = consumer.receiveAsync(1, LEASE, LONG);
        offer(2, 3);
        assertThat(List.of(first.join(), second.join(), third.join()))
                .allSatisfy(got -> assertThat(got).hasSize(1));
        assertThat(partitionsOf(false)).containsExactly(2, 2, 2);
    }

    @Test
    void whoNeverWaitsDoesNotWatch() {
        assertThat(consumer.receive(1, LEASE, Duration.ZERO)).isEmpty();
        assertThat(partitionsOf(false)).containsExactlyInAnyOrder(0, 1, 2);
        assertThat(partitionsOf(true)).isEmpty();
    }

    /** As by a broker that knows no watches, or has no room for more. */
    @Test
    void watchesThatEndAtOnceAreBegunSeldomAndNothingIsMissed() {
        faults = request -> request.getWatch() ? Fault.refuse(ErrorCode.INVALID_ARGUMENT) : null;
        long began = System.nanoTime();
        CompletableFuture<List<MessageView>> waiting = consumer.receiveAsync(1, LEASE, LONG);
        Await.until(
                "eight watches",
                () -> partitionsOf(true).stream().filter(p -> p == 0).count() >= 8);
        assertThat(Duration.ofNanos(System.nanoTime() - began))
                .isGreaterThan(Duration.ofMillis(25 + 50 + 100 + 3 * 200));
        send(0, 1);
        assertThat(waiting.join()).hasSize(1);
    }

    @Test
    void watchesLeaveRoomForOtherRequests() {
        try (RaftMqClient narrow = withRoomForOneWatch()) {
            CompletableFuture<List<MessageView>> waiting =
                    narrow.simpleConsumer(OPTIONS).receiveAsync(1, LEASE, LONG);
            Await.until(
                    "the others are asked instead", () -> partitionsOf(false).size() >= 3 * PARTITIONS);
            assertThat(partitionsOf(true)).hasSize(1);
            int watched = partitionsOf(true).get(0);
            send((watched + 1) % PARTITIONS, 1);
            assertThat(waiting.join()).hasSize(1);
        }
    }

    @Test
    void aWatchThatEndsMakesRoomForAnother() {
        faults = request -> request.getWatch() ? Fault.refuse(ErrorCode.INVALID_ARGUMENT) : null;
        try (RaftMqClient narrow = withRoomForOneWatch()) {
            var unused = narrow.simpleConsumer(OPTIONS).receiveAsync(1, LEASE, LONG);
            Await.until("a second watch", () -> partitionsOf(true).size() >= 2);
        }
    }

    @Test
    void oneThatCannotBeAskedHidesNoOther() {
        faults = request -> request.getPartition() == 0 ? Fault.refuse(ErrorCode.INVALID_ARGUMENT) : null;
        CompletableFuture<List<MessageView>> waiting = consumer.receiveAsync(1, LEASE, LONG);
        Await.until("all are watched", () -> partitionsOf(true).containsAll(List.of(0, 1, 2)));
        send(1, 1);
        assertThat(waiting.join()).hasSize(1);
    }

    @Test
    void whoWaitsIsToldWhenNoneCanBeAskedAnyMore() {
        faults = request -> request.getWatch() ? new Fault.Swallow() : null;
        CompletableFuture<List<MessageView>> waiting = waitingForAll(1);
        faults = request -> Fault.refuse(ErrorCode.INVALID_ARGUMENT);
        cluster.brokers.get(0).breakConnections();
        assertThatThrownBy(waiting::join)
                .cause()
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.INVALID_ARGUMENT));
    }

    @Test
    void closingEndsAllWhoWait() {
        CompletableFuture<List<MessageView>> first = waitingForAll(1);
        CompletableFuture<List<MessageView>> second = consumer.receiveAsync(1, LEASE, LONG);
        consumer.close();
        assertThat(first.join()).isEmpty();
        assertThat(second.join()).isEmpty();
    }

    private RaftMqClient withRoomForOneWatch() {
        return RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap())
                .maxInFlightRequests(7)
                .build());
    }

    /** A receive that has found nothing anywhere; requests are counted from here. */
    private CompletableFuture<List<MessageView>> waitingForAll(int max) {
        CompletableFuture<List<MessageView>> waiting = consumer.receiveAsync(max, LEASE, LONG);
        Await.until("all are watched", () -> partitionsOf(true).size() >= PARTITIONS);
        requests.clear();
        return waiting;
    }

    private List<Integer> partitionsOf(boolean watches) {
        return requests.stream()
                .filter(request -> request.getWatch() == watches)
                .map(ReceiveRequest::getPartition)
                .toList();
    }

    private void send(int partition, int count) {
        for (int i = 0; i < count; i++) {
            var unused = producer.send(
                    Message.builder("t").partition(partition).body("m").build());
        }
    }

    /** Sends, and lets the partition's watches see it. */
    private void offer(int partition, int count) {
        send(partition, count);
        gates.get(partition).complete(null);
    }
}
