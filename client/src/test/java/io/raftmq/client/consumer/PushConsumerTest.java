package io.raftmq.client.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.Await;
import io.raftmq.client.BatchResult;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.StartFrom;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.FakeGroup;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Phaser;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
@Tag("cluster")
class PushConsumerTest {
    private final FakeCluster cluster = new FakeCluster(2);
    private final RaftMqClient client = RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap())
            .requestTimeout(Duration.ofSeconds(10))
            .build());
    private final FakeCluster.Topic topic = cluster.createTopic("t", 2);

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private void send(int count) {
        try (Producer producer = client.producer()) {
            for (int i = 0; i < count; i++) {
                var unused = producer.sendAsync(Message.builder("t")
                        .partition(i % 2)
                        .body("m" + i)
                        .tag("tag")
                        .build());
            }
        }
    }

    private static PushConsumerOptions.Builder options() {
        return PushConsumerOptions.builder("g")
                .subscribe("t")
                .threads(4)
                .startFrom(StartFrom.earliest())
                .retryDelays(List.of(Duration.ofMillis(10)));
    }

    private FakeGroup group(int partition) {
        return Objects.requireNonNull(topic.partition(partition).groups.get("g"));
    }

    /** The first message goes to partition 0. A consumer may be done with it, and closed, before the other has heard of the group. */
    private int outstanding() {
        FakeGroup other = topic.partition(1).groups.get("g");
        return group(0).outstanding() + (other == null ? 0 : other.outstanding());
    }

    @Test
    void everythingIsConsumedAndAcked() {
        send(2_000);
        Set<String> seen = ConcurrentHashMap.newKeySet();
        PushConsumer consumer = client.pushConsumer(options().build(), message -> {
            seen.add(message.bodyAsString());
            assertThat(message.tag()).isEqualTo("tag");
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        Await.until("all acked", () -> consumer.stats().acked() == 2_000);
        assertThat(seen).hasSize(2_000);
        assertThat(outstanding()).isZero();
        assertThat(cluster.broker(1).count(ApiKey.ACK))
                .as("acks travel together")
                .isLessThan(500);
        send(10);
        Await.until("what comes later too", () -> consumer.stats().acked() == 2_010);
    }

    @Test
    void aTopicThatWasMadeAnewIsConsumedAgain() {
        send(10);
        PushConsumer consumer = client.pushConsumer(options().build(), message -> ConsumeResult.SUCCESS);
        consumer.start();
        Await.until("all acked", () -> consumer.stats().acked() == 10);
        cluster.deleteTopic("t");
        cluster.createTopic("t", 2);
        send(10);
        Await.until("those of the next topic, too", () -> consumer.stats().acked() == 20);
    }

    @Test
    void aFailedMessageComesAgainWithItsAttemptCounted() {
        send(20);
        Map<String, AtomicInteger> attempts = new ConcurrentHashMap<>();
        PushConsumer consumer = client.pushConsumer(options().build(), message -> {
            attempts.computeIfAbsent(message.bodyAsString(), key -> new AtomicInteger())
                    .accumulateAndGet(message.attempt(), Math::max);
            if (message.attempt() == 1) {
                return ConsumeResult.RETRY;
            }
            if (message.attempt() == 2) {
                throw new IllegalStateException("on purpose");
            }
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        Await.until("all acked", () -> consumer.stats().acked() == 20);
        assertThat(attempts)
                .hasSize(20)
                .allSatisfy((body, attempt) -> assertThat(attempt).hasValue(3));
        assertThat(consumer.stats().failed()).isEqualTo(40);
    }

    @Test
    void aLeaseIsRenewedWhileTheListenerRuns() throws Exception {
        send(1);
        CountDownLatch finish = new CountDownLatch(1);
        AtomicInteger calls = new AtomicInteger();
        PushConsumer consumer =
                client.pushConsumer(options().lease(Duration.ofSeconds(2)).build(), message -> {
                    calls.incrementAndGet();
                    try {
                        assertThat(finish.await(50, TimeUnit.SECONDS)).isTrue();
                    } catch (InterruptedException e) {
                        throw new IllegalStateException(e);
                    }
                    return ConsumeResult.SUCCESS;
                });
        consumer.start();
        Await.until("three renewals", () -> consumer.stats().renewals() >= 3);
        finish.countDown();
        Await.until("acked under the renewed lease", () -> consumer.stats().acked() == 1);
        assertThat(calls).hasValue(1);
    }

    @Test
    void anAckOfALostLeaseChangesNothing() throws Exception {
        send(1);
        CountDownLatch finish = new CountDownLatch(1);
        AtomicInteger calls = new AtomicInteger();
        PushConsumer consumer = client.pushConsumer(options().threads(2).build(), message -> {
            if (calls.incrementAndGet() == 1) {
                try {
                    assertThat(finish.await(50, TimeUnit.SECONDS)).isTrue();
                } catch (InterruptedException e) {
                    throw new IllegalStateException(e);
                }
            }
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        Await.until("with the listener", () -> calls.get() == 1);
        group(0).expireLeases();
        Await.until("delivered and acked by the second", () -> consumer.stats().acked() == 1);
        finish.countDown();
        Await.until("the late ack is counted", () -> consumer.stats().lateAcks() == 1);
        assertThat(consumer.stats().acked()).isEqualTo(1);
    }

    @Test
    void itHoldsNoMoreThanItsBound() {
        send(1_000);
        CountDownLatch finish = new CountDownLatch(1);
        AtomicInteger calls = new AtomicInteger();
        PushConsumer consumer =
                client.pushConsumer(options().threads(1).maxPendingMessages(50).build(), message -> {
                    if (calls.incrementAndGet() > 200) { // by then its pace would allow more than the bound
                        await(finish);
                    }
                    return ConsumeResult.SUCCESS;
                });
        consumer.start();
        Await.until("the listener stands still", () -> calls.get() > 200);
        assertThat(consumer.stats().received()).isLessThanOrEqualTo(201 + 100);
        Await.until("what waits is handed back", () -> consumer.stats().pending() == 0);
        finish.countDown();
        Await.until("all acked", () -> consumer.stats().acked() == 1_000);
    }

    @Test
    void aChangeOfLeaderIsFollowed() {
        PushConsumer consumer = client.pushConsumer(options().build(), message -> ConsumeResult.SUCCESS);
        consumer.start();
        send(100);
        Await.until("before", () -> consumer.stats().acked() == 100);
        cluster.lead("t", 0, 2);
        cluster.broker(1).breakConnections();
        send(100);
        Await.until("after", () -> consumer.stats().acked() == 200);
    }

    @Test
    void aLostAckIsSentAgain() {
        send(10);
        cluster.broker(1).next(ApiKey.ACK, 1, new Fault.BreakBefore());
        // The broken connection would also lose the answer to a receive, so nothing is acked before all have arrived.
        Phaser allArrived = new Phaser(10);
        PushConsumer consumer = client.pushConsumer(options().threads(20).build(), message -> {
            allArrived.arriveAndAwaitAdvance();
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        // One that came behind the lost one has been carried out, and is late when it comes again.
        Await.until(
                "all acked", () -> consumer.stats().acked() + consumer.stats().lateAcks() == 10);
    }

    @Test
    void aListenerMayCloseItsConsumerAndWhatItDidIsAcked() {
        send(1);
        CompletableFuture<PushConsumer> self = new CompletableFuture<>();
        CountDownLatch closed = new CountDownLatch(1);
        PushConsumer consumer = client.pushConsumer(options().build(), message -> {
            self.join().close();
            closed.countDown();
            return ConsumeResult.SUCCESS;
        });
        self.complete(consumer);
        consumer.start();
        Await.until("closed by the listener", () -> closed.getCount() == 0);
        consumer.close(); // waits for the end that the listener could not wait for
        assertThat(consumer.stats().acked()).isEqualTo(1);
        assertThat(outstanding()).isZero();
    }

    @Test
    void anotherSubscriptionOfTheSameGroupIsRefused() {
        cluster.createTopic("other", 1);
        client.pushConsumer(options().build(), message -> ConsumeResult.SUCCESS).start();
        PushConsumer second = client.pushConsumer(
                PushConsumerOptions.builder("g").subscribe("other").build(), message -> ConsumeResult.SUCCESS);
        assertThatThrownBy(second::start)
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.SUBSCRIPTION_CONFLICT));
    }

    @Test
    void closingGivesBackWhatHasNotBegun() throws Exception {
        send(100);
        CountDownLatch begun = new CountDownLatch(1);
        CountDownLatch finish = new CountDownLatch(1);
        PushConsumer consumer = client.pushConsumer(options().threads(1).build(), message -> {
            begun.countDown();
            try {
                assertThat(finish.await(50, TimeUnit.SECONDS)).isTrue();
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        Await.until("some are here", () -> consumer.stats().received() > 0);
        assertThat(begun.await(50, TimeUnit.SECONDS)).isTrue();
        Thread closer = new Thread(consumer::close);
        closer.start();
        Await.until("closing", () -> closer.getState() == Thread.State.TIMED_WAITING);
        finish.countDown();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        PushConsumer next = client.pushConsumer(options().build(), (MessageView message) -> {
            assertThat(message.attempt()).isEqualTo(1);
            seen.add(message.bodyAsString());
            return ConsumeResult.SUCCESS;
        });
        next.start();
        Await.until(
                "the rest, at once",
                () -> next.stats().acked() + consumer.stats().acked() == 100);
        assertThat(consumer.stats().acked()).isPositive();
        assertThat(next.stats().acked()).isEqualTo(seen.size());
    }

    @Test
    void aBatchListenerGetsSeveralAtOnceAndFailsSomeOfThem() {
        send(400);
        Set<String> done = ConcurrentHashMap.newKeySet();
        Set<String> failedOnce = ConcurrentHashMap.newKeySet();
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger largest = new AtomicInteger();
        PushConsumer consumer = client.pushBatchConsumer(
                options().batchSize(50).batchWait(Duration.ofMillis(20)).build(), messages -> {
                    calls.incrementAndGet();
                    largest.accumulateAndGet(messages.size(), Math::max);
                    List<MessageView> failed = messages.stream()
                            .filter(message ->
                                    message.bodyAsString().endsWith("7") && failedOnce.add(message.bodyAsString()))
                            .toList();
                    messages.stream()
                            .filter(message -> !failed.contains(message))
                            .forEach(message -> assertThat(done.add(message.bodyAsString()))
                                    .as("%s came again though it was done", message.bodyAsString())
                                    .isTrue());
                    return BatchResult.retry(failed);
                });
        consumer.start();
        Await.until("all acked", () -> consumer.stats().acked() == 400);
        assertThat(done).hasSize(400);
        assertThat(failedOnce).hasSize(40);
        assertThat(consumer.stats().failed()).isEqualTo(40);
        assertThat(largest.get()).isBetween(2, 50);
        assertThat(calls.get()).isLessThan(300);
        assertThat(outstanding()).isZero();
    }

    @Test
    void aBatchThatIsNotFullIsHandedOverAfterItsWait() {
        send(6);
        AtomicInteger failed = new AtomicInteger();
        PushConsumer consumer = client.pushBatchConsumer(
                options().batchSize(1_000).batchWait(Duration.ofMillis(50)).build(), messages -> {
                    if (messages.stream().anyMatch(message -> message.attempt() == 1)) {
                        failed.addAndGet(messages.size());
                        throw new IllegalStateException("on purpose");
                    }
                    return BatchResult.success();
                });
        consumer.start();
        Await.until("all acked", () -> consumer.stats().acked() == 6);
        assertThat(failed.get()).as("each has failed").isGreaterThanOrEqualTo(6);
        assertThat(consumer.stats().failed())
                .as("an exception fails all of a batch")
                .isEqualTo(failed.get());
    }

    private static void await(CountDownLatch finish) {
        try {
            assertThat(finish.await(50, TimeUnit.SECONDS)).isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aMessageWhoseListenerHangsComesAgainAndItsLateEndChangesNothing() {
        send(1);
        CountDownLatch finish = new CountDownLatch(1);
        Queue<Integer> attempts = new ConcurrentLinkedQueue<>();
        PushConsumer consumer = client.pushConsumer(
                options().maxProcessing(Duration.ofSeconds(2)).build(), message -> {
                    attempts.add(message.attempt());
                    if (message.attempt() == 1) {
                        await(finish);
                    }
                    return ConsumeResult.SUCCESS;
                });
        consumer.start();
        Await.until("the next attempt is acked", () -> consumer.stats().acked() == 1);
        assertThat(attempts).containsExactly(1, 2);
        assertThat(consumer.stats().overdue()).isEqualTo(1);
        assertThat(consumer.stats().lateAcks()).isZero();
        finish.countDown();
        Await.until("the late end is counted", () -> consumer.stats().lateAcks() == 1);
        assertThat(consumer.stats().acked()).isEqualTo(1);
        assertThat(outstanding()).isZero();
    }

    @Test
    void aMemberLeavesThoughTheThreadThatClosesItIsInterrupted() {
        send(1);
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch finish = new CountDownLatch(1);
        PushConsumer consumer = client.pushConsumer(
                options().closeTimeout(Duration.ofMillis(200)).build(), message -> {
                    called.countDown();
                    await(finish);
                    return ConsumeResult.SUCCESS;
                });
        consumer.start();
        await(called);
        Thread.currentThread().interrupt();
        consumer.close();
        assertThat(Thread.interrupted()).isTrue();
        Await.until("it has left", () -> cluster.count(ApiKey.UNSUBSCRIBE) > 0);
        finish.countDown();
    }

    @Test
    void whatWaitsForAHungThreadGoesToOthersAndIsNoAttempt() {
        send(10);
        CountDownLatch finish = new CountDownLatch(1);
        CountDownLatch begun = new CountDownLatch(1);
        PushConsumer hung = client.pushConsumer(
                options()
                        .threads(1)
                        .maxPendingMessages(5)
                        .maxProcessing(Duration.ofSeconds(2))
                        .build(),
                message -> {
                    begun.countDown();
                    await(finish);
                    return ConsumeResult.SUCCESS;
                });
        hung.start();
        await(begun);
        Map<String, Integer> attempts = new ConcurrentHashMap<>();
        PushConsumer other = client.pushConsumer(options().build(), message -> {
            attempts.put(message.bodyAsString(), message.attempt());
            return ConsumeResult.SUCCESS;
        });
        other.start();
        Await.until("the other has all", () -> other.stats().acked() == 10);
        assertThat(attempts.values().stream().filter(attempt -> attempt == 1)).hasSize(9);
        assertThat(attempts).containsValue(2);
        finish.countDown();
    }
}
