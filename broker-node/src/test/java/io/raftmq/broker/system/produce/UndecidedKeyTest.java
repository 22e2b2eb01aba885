package io.raftmq.broker.system.produce;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.partition.TestBatches;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.Transaction;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.ProduceRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Only the send under a key that an undecided transaction holds waits or fails. */
@Tag("cluster")
@Timeout(120)
class UndecidedKeyTest {

    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(1, Map.of());

    private static RaftMqClient client;
    private static Producer producer;

    @BeforeAll
    static void start() {
        client = cluster.client();
        producer = client.producer();
    }

    private static long topic(String name) {
        return client.admin()
                .createTopic(name, 1, TopicSettings.defaults().withReplicationFactor(1))
                .uid();
    }

    private static Message keyed(String topic, String key) {
        return Message.builder(topic).dedupeKey(key).body(key).build();
    }

    private static TransactionProducer transactions(String topic) {
        return client.transactionProducer(
                TransactionProducerOptions.builder(topic).topic(topic).build(), check -> TransactionDecision.UNKNOWN);
    }

    @Test
    void neighboursInABatchAndLaterSendsAreStoredInOrder() {
        topic("plain");
        try (TransactionProducer transactions = transactions("plain")) {
            Transaction rolledBack = transactions.begin(List.of(keyed("plain", "k50")));
            Transaction committed = transactions.begin(List.of(keyed("plain", "k70")));
            List<CompletableFuture<SendReceipt>> sends = IntStream.range(0, 200)
                    .mapToObj(i -> producer.sendAsync(
                            i < 150
                                    ? keyed("plain", "k" + i)
                                    : Message.builder("plain").body("no key").build()))
                    .collect(Collectors.toCollection(ArrayList::new));
            CompletableFuture<SendReceipt> repeat = sends.remove(70);
            CompletableFuture<SendReceipt> replacement = sends.remove(50);

            assertThat(sends.stream().map(send -> send.join().offset()))
                    .containsExactlyElementsOf(LongStream.range(0, 198).boxed().toList());
            assertThat(repeat).isNotDone();
            assertThat(replacement).isNotDone();
            rolledBack.rollback();
            committed.commit();
            producer.flush();
            assertThat(replacement).isCompletedWithValueMatching(receipt -> !receipt.duplicate());
            assertThat(repeat).isCompletedWithValueMatching(SendReceipt::duplicate);
        }
    }

    @Test
    void otherTransactionsOfTheSameProducerGoOn() {
        topic("halves");
        try (TransactionProducer transactions = transactions("halves")) {
            Transaction open = transactions.begin(List.of(keyed("halves", "a")));
            CompletableFuture<Transaction> again = CompletableFuture.supplyAsync(
                    () -> transactions.begin(List.of(keyed("halves", "a"))), task -> new Thread(task).start());
            for (int i = 0; i < 20; i++) {
                transactions.begin(List.of(keyed("halves", "b" + i))).commit();
            }
            assertThat(again).isNotDone();
            open.rollback();
            assertThat(again.join().commit().get(0).offset()).isEqualTo(20);
        }
    }

    @Test
    void aSendFailsRatherThanBeOvertakenInItsMessageGroup() {
        topic("fifo");
        try (TransactionProducer transactions = transactions("fifo")) {
            transactions.begin(List.of(keyed("fifo", "a")));
            for (boolean alreadyWaiting : List.of(false, true)) {
                CompletableFuture<SendReceipt> first = producer.sendAsync(
                        keyed("fifo", "a").toBuilder().messageGroup("g").build());
                if (alreadyWaiting) {
                    producer.send(Message.builder("fifo")
                            .messageGroup("other")
                            .body("x")
                            .build());
                    assertThat(first).isNotDone();
                }
                producer.send(
                        Message.builder("fifo").messageGroup("g").body("x").build());
                assertThatThrownBy(first::join)
                        .hasMessageContainingAll("BUSY", "dedupe key")
                        .hasMessageNotContaining("within");
            }
        }
    }

    @Test
    void aWaitingSendFailsAtItsDeliveryTimeout() {
        topic("late");
        try (TransactionProducer transactions = transactions("late");
                Producer impatient = client.producer(ProducerOptions.builder()
                        .deliveryTimeout(Duration.ofSeconds(1))
                        .build())) {
            transactions.begin(List.of(keyed("late", "a")));
            assertThatThrownBy(() -> impatient.send(keyed("late", "a"))).isInstanceOf(RaftMqException.class);
        }
    }

    @Test
    void anOlderClientsSendIsRefusedForGoodUnlessItHasNeighbours() throws Exception {
        long uid = topic("older");
        try (TransactionProducer transactions = transactions("older");
                WireProbe probe = new WireProbe(cluster.node(1).clientPort())) {
            transactions.begin(List.of(keyed("older", "a")));
            ProduceRequest request =
                    ProduceRequest.newBuilder().setTopicUid(uid).build();
            Nodes.await(
                    "the grace period is over",
                    () -> probe.ask(ApiKey.PRODUCE, request, batch("a")).code() == ErrorCode.MESSAGE_LEASED);
            assertThat(probe.ask(ApiKey.PRODUCE, request, batch("a", "b")).code())
                    .isEqualTo(ErrorCode.BUSY);
        }
    }

    private static byte[] batch(String... keys) {
        return ByteBufUtil.getBytes(
                Unpooled.wrappedBuffer(TestBatches.keyed(-1, 0, keys).bytes()));
    }
}
