package io.raftmq.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A producer that has much on its way. Partition N of a topic is led by broker N modulo 3, plus 1. */
class BusyProducerTest {
    private static final int BUSY = 4;

    private final FakeCluster cluster = new FakeCluster(3);
    private final CompletableFuture<Void> release = new CompletableFuture<>();
    private final List<CompletableFuture<SendReceipt>> held = new ArrayList<>();
    private final RaftMqClient client = RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap())
            .requestTimeout(Duration.ofMinutes(2))
            .build());
    private final Producer producer = client.producer();

    @AfterEach
    void close() {
        release.complete(null);
        client.close();
        cluster.close();
    }

    private static Message message(int partition) {
        return Message.builder("t").partition(partition).body("x").build();
    }

    /** Brokers 1 to {@code brokers} take requests and answer none; so many requests are on their way to them. */
    private void busyWith(int brokers) {
        for (int broker = 1; broker <= 3; broker++) {
            producer.send(message(broker - 1));
        }
        for (int broker = 1; broker <= brokers; broker++) {
            cluster.broker(broker).script(frame -> frame.api() == ApiKey.PRODUCE ? new Fault.Hold(release) : null);
        }
        for (int i = 0; i < BUSY; i++) {
            held.add(producer.sendAsync(message(i / 2 * 3 + i % 2)));
        }
    }

    private int produceRequests() {
        return IntStream.rangeClosed(1, 3)
                .map(broker -> cluster.broker(broker).count(ApiKey.PRODUCE))
                .sum();
    }

    @Test
    void brokersThatAnswerNothingDoNotHoldUpWhatIsForOthers() {
        cluster.createTopic("t", 6);
        busyWith(2);
        producer.sendAsync(message(2)).orTimeout(30, TimeUnit.SECONDS).join();
        assertThat(held).noneMatch(CompletableFuture::isDone);
    }

    @Test
    @Timeout(60)
    void aMessageThatWaitedWhileABatchLeftGoesWithTheNextOnes() throws Exception {
        cluster.createTopic("t", 2);
        Message unbound = Message.of("t", new byte[1]);
        int first = producer.send(unbound).partition();
        PartitionSender ofFirst =
                ((BatchingProducer) producer).routed("t").all().get(0);
        producer.send(unbound);
        FutureTask<SendReceipt> late = new FutureTask<>(() -> producer.send(unbound));
        Thread waiting = new Thread(late);

        CompletableFuture<SendReceipt> leaving;
        synchronized (ofFirst) {
            waiting.start();
            while (waiting.isAlive() && waiting.getState() != Thread.State.BLOCKED) {
                Thread.onSpinWait();
            }
            leaving = producer.sendAsync(unbound);
        }

        assertThat(leaving.get().partition()).isEqualTo(first);
        assertThat(late.get().partition()).isNotEqualTo(first);
    }

    @Test
    @Timeout(60)
    void aSteadyStreamGoesRoundThePartitions() {
        assertThat(partitionsOfASteadyStream(() -> {})).containsOnly(0, 1, 2);
    }

    @Test
    @Timeout(60)
    void aSteadyStreamGoesRoundThoughBoundMessagesBeginEachBatch() {
        Runnable oneForEach = () -> IntStream.range(0, 3).forEach(to -> held.add(producer.sendAsync(message(to))));

        assertThat(partitionsOfASteadyStream(oneForEach)).containsOnly(0, 1, 2);
    }

    @Test
    @Timeout(60)
    void aTurnDoesNotEndInTheMiddleOfABatch() {
        cluster.createTopic("t", 3);
        int first = producer.send(Message.of("t", new byte[1])).partition();
        PartitionSender ofFirst =
                ((BatchingProducer) producer).routed("t").all().get(0);
        producer.send(Message.of("t", new byte[1]));
        producer.send(Message.of("t", new byte[1]));
        keepOneOnItsWay();

        List<CompletableFuture<SendReceipt>> batch;
        synchronized (ofFirst) { // the window's time cannot end the batch meanwhile
            batch = sendUnbound(PartitionChoice.SHARE + 1);
        }

        assertThat(batch).extracting(sent -> sent.join().partition()).containsOnly(first);
    }

    /** Three shares of messages. None finds the producer idle, and no batch becomes big enough to leave by its size. */
    private List<Integer> partitionsOfASteadyStream(Runnable beforeEachBatch) {
        cluster.createTopic("t", 3);
        producer.send(message(0));
        keepOneOnItsWay();
        List<Integer> partitions = new ArrayList<>();
        while (partitions.size() < 3 * PartitionChoice.SHARE) {
            beforeEachBatch.run();
            sendUnbound(PartitionChoice.SHARE / 4)
                    .forEach(sent -> partitions.add(sent.join().partition()));
        }
        return partitions;
    }

    private void keepOneOnItsWay() {
        cluster.createTopic("other", 1);
        CompletableFuture<Void> arrived = new CompletableFuture<>();
        cluster.broker(1)
                .script(frame ->
                        frame.api() == ApiKey.PRODUCE && arrived.complete(null) ? new Fault.Hold(release) : null);
        held.add(producer.sendAsync(Message.of("other", new byte[1])));
        arrived.join();
    }

    private List<CompletableFuture<SendReceipt>> sendUnbound(int messages) {
        return IntStream.range(0, messages)
                .mapToObj(number -> producer.sendAsync(Message.of("t", new byte[1])))
                .toList();
    }

    /** Three messages each: without gathering, the first two of each partition would leave at once, by themselves. */
    @Test
    void messagesGatherUntilSomeOfWhatIsOnItsWayIsAnswered() {
        int partitions = 40;
        FakeCluster.Topic topic = cluster.createTopic("t", 6 + partitions);
        busyWith(3);
        for (int partition = 6; partition < 6 + partitions; partition++) {
            for (int i = 0; i < 3; i++) {
                held.add(producer.sendAsync(message(partition)));
            }
        }
        release.complete(null);
        held.forEach(CompletableFuture::join);
        assertThat(topic.partition(6).bodies()).hasSize(3);
        assertThat(produceRequests()).isLessThan(3 + BUSY + 2 * partitions);
    }
}
