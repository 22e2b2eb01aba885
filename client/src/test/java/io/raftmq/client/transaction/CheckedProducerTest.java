package io.raftmq.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.raftmq.client.Await;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.Transaction;
import io.raftmq.client.TransactionChecker;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.fake.Fault;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions that meet trouble on their way; how they end at brokers is with the broker's tests. */
@Timeout(60)
class CheckedProducerTest {
    private static final Duration FIRST_CHECK = Duration.ofMillis(100);

    private final FakeCluster cluster = new FakeCluster(1);
    private final RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());

    @AfterEach
    void close() {
        client.close();
        cluster.close();
    }

    private TransactionProducer producer(Duration firstCheck, TransactionChecker checker) {
        cluster.createTopic("t", 1);
        return client.transactionProducer(
                TransactionProducerOptions.builder("g")
                        .topic("t")
                        .firstCheck(firstCheck)
                        .build(),
                checker);
    }

    private static CompletableFuture<?> after(Duration delay) {
        return new CompletableFuture<>().completeOnTimeout(null, delay.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Test
    void nothingIsRunForMessagesThatMayHaveBeenAskedAboutAlready() {
        TransactionProducer producer = producer(FIRST_CHECK, question -> TransactionDecision.UNKNOWN);
        cluster.broker(1).script(frame -> frame.api() == ApiKey.PRODUCE ? new Fault.Hold(after(FIRST_CHECK)) : null);
        RaftMqException failure = catchThrowableOfType(
                RaftMqException.class,
                () -> producer.send(Message.of("t", new byte[1]), transaction -> {
                    throw new AssertionError("run all the same");
                }));
        assertThat(failure.code()).isEqualTo(FailureCode.TIMED_OUT);
        assertThat(failure.retryable()).isTrue();
        assertThat(failure.outcomeUnknown()).isFalse();
    }

    @Test
    void whoeverIsNotAnsweredKnowsThatTheTransactionMayYetBeCommitted() {
        TransactionProducer producer = producer(Duration.ofMinutes(1), question -> TransactionDecision.UNKNOWN);
        Transaction transaction = producer.begin(List.of(Message.of("t", new byte[1])));
        cluster.broker(1)
                .script(frame -> frame.api() == ApiKey.END_TRANSACTION ? Fault.refuse(ErrorCode.FORBIDDEN) : null);
        RaftMqException failure = catchThrowableOfType(RaftMqException.class, transaction::commit);
        assertThat(failure.code()).isEqualTo(FailureCode.FORBIDDEN);
        assertThat(failure.outcomeUnknown()).isTrue();
    }

    @Test
    @Tag("cluster") // on virtual time: after a second the partition would count as stalled
    void halfMessagesGatherBehindOneInFlightAndOtherwiseTakeThePartitionsInTurn() {
        cluster.createTopic("wide", 4);
        TransactionProducer producer = client.transactionProducer(
                TransactionProducerOptions.builder("g").topic("wide").build(), question -> TransactionDecision.UNKNOWN);
        Supplier<Integer> begin = () -> producer.begin(List.of(Message.of("wide", new byte[1])))
                .ids()
                .get(0)
                .partition();
        assertThat(Stream.generate(begin).limit(4)).containsExactlyInAnyOrder(0, 1, 2, 3);

        CompletableFuture<Void> stored = new CompletableFuture<>();
        cluster.broker(1).script(frame -> frame.api() == ApiKey.PRODUCE ? new Fault.Hold(stored) : null);
        Queue<Integer> partitions = new ConcurrentLinkedQueue<>();
        for (int i = 0; i < 6; i++) {
            Thread thread = new Thread(() -> partitions.add(begin.get()));
            thread.start();
            Await.until(
                    "it waits for its half message",
                    () -> Arrays.toString(thread.getStackTrace()).contains("CompletableFuture.waitingGet"));
        }
        stored.complete(null);

        Await.until("all are stored", () -> partitions.size() == 6);
        assertThat(partitions).containsOnly(partitions.element());
        assertThat(cluster.count(ApiKey.PRODUCE)).isEqualTo(4 + 2);
    }

    @Test
    void theCheckerGetsTheMessageAsItWasSent() {
        CompletableFuture<Message> asked = new CompletableFuture<>();
        TransactionProducer producer = producer(Duration.ofMinutes(1), question -> {
            asked.complete(question.message());
            return TransactionDecision.UNKNOWN;
        });
        Message sent = Message.builder("t")
                .body("x")
                .uniqueId("mine")
                .timeToLive(Duration.ofHours(1))
                .build();
        producer.begin(List.of(sent));
        Await.until("asked", asked::isDone);
        assertThat(asked.join().uniqueId()).isEqualTo("mine");
        assertThat(asked.join().timeToLive()).isEqualTo(Duration.ofHours(1));
    }
}
