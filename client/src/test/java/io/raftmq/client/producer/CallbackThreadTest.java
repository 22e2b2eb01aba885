package io.raftmq.client.producer;

import static io.raftmq.client.producer.Sends.copies;
import static io.raftmq.client.producer.Sends.message;
import static io.raftmq.client.producer.Sends.sendNumbers;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Await;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Who waits for sends, while the client's one callback thread tells of others, or is the one that waits. */
@Timeout(60)
class CallbackThreadTest {
    private final FakeCluster cluster = new FakeCluster(3);
    private final RaftMqClient client =
            RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap()).build());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Sends to partition 0, and has the work done where that send's future completes. The answer is held back until the
     * work is chained: chained to a future that is complete, it would run on the test's own thread.
     */
    private <T> CompletableFuture<T> onTheCallbackThread(Producer producer, Supplier<T> work) {
        CompletableFuture<Void> chained = new CompletableFuture<>();
        cluster.broker(1).next(ApiKey.PRODUCE, 1, new Fault.Hold(chained));
        CompletableFuture<SendReceipt> first = producer.sendAsync(message(0, "first"));
        Await.until("it has arrived", () -> cluster.count(ApiKey.PRODUCE) == 1);
        assertThat(first).isNotDone();
        CompletableFuture<T> done = first.thenApply(receipt -> work.get());
        chained.complete(null);
        return done;
    }

    @Test
    void aFlushWaitsForTheSendsThatAreAnsweredAndNotYetTold() throws InterruptedException {
        FakeCluster.Topic topic = cluster.createTopic("t", 2);
        Producer producer = client.producer();
        CountDownLatch busy = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        // There is one thread that tells.
        var unused = onTheCallbackThread(producer, () -> {
            busy.countDown();
            awaitQuietly(release);
            return true;
        });
        busy.await();
        CompletableFuture<SendReceipt> late = producer.sendAsync(message(1, "late"));
        Await.until("it is stored", () -> copies(topic, "late") == 1);
        // Told without that thread, behind the late one's answer.
        producer.send(message(1, "behind it"));
        AtomicBoolean told = new AtomicBoolean();
        Thread flusher = new Thread(() -> {
            producer.flush();
            told.set(late.isDone());
        });
        flusher.start();
        Await.until("it waits or is through", () -> flusher.getState() != Thread.State.RUNNABLE);
        release.countDown();
        flusher.join();
        assertThat(told).isTrue();
    }

    @Test
    void aSendMayBeWaitedForWhereTheFutureOfAnotherCompletes() throws Exception {
        cluster.createTopic("t", 1);
        Producer producer = client.producer();
        SendReceipt last = onTheCallbackThread(producer, () -> {
                    // It shares a batch with some of these, whose futures complete on this thread.
                    var unused = sendNumbers(producer, 1_000);
                    return producer.send(message(0, "last"));
                })
                .get(30, TimeUnit.SECONDS);
        assertThat(last.offset()).isEqualTo(1_001);
    }

    @Test
    void aFlushWhereAFutureCompletesWaitsUntilAllIsStored() throws Exception {
        FakeCluster.Topic topic = cluster.createTopic("t", 1);
        Producer producer = client.producer();
        int stored = onTheCallbackThread(producer, () -> {
                    var unused = sendNumbers(producer, 1_000);
                    producer.flush();
                    return topic.partition(0).bodies().size();
                })
                .get(30, TimeUnit.SECONDS);
        assertThat(stored).isEqualTo(1_001);
    }

    /** Of those that share a batch, the one that is waited for is told first. */
    @Test
    void aFlushWaitsForAllFuturesOfABatch() {
        cluster.createTopic("t", 1);
        Producer producer = client.producer();
        for (int round = 0; round < 100; round++) {
            List<CompletableFuture<SendReceipt>> sends = sendNumbers(producer, 100);
            producer.sendOneWay(message(0, "told at once"));
            producer.flush();
            assertThat(sends).allMatch(CompletableFuture::isDone);
        }
    }
}
