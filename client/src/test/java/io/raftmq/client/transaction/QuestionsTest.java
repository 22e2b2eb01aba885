package io.raftmq.client.transaction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import io.raftmq.client.Await;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TransactionCheck;
import io.raftmq.client.TransactionChecker;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.fake.FakeCluster;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Connections;
import io.raftmq.client.routing.LeaderCalls;
import io.raftmq.client.routing.Routes;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.EndTransactionRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Checkers that do what they should not; whoever waits for their answers asks for no others meanwhile. */
class QuestionsTest {
    /** Of a topic that was deleted; the one of that name has another. */
    private static final long UID = 1;

    private static final Duration PATIENT = Duration.ofMinutes(1);

    private final FakeCluster cluster = new FakeCluster(1);
    private final ClientOptions options =
            ClientOptions.builder(cluster.bootstrap()).build();
    private final ClientThreads threads = new ClientThreads("test", 1);
    private final Connections connections = new Connections(options, threads);
    private final TransactionCounters counters = new TransactionCounters();

    @AfterEach
    void close() {
        connections.close();
        threads.close();
        cluster.close();
    }

    private Questions questions(TransactionChecker checker) {
        return questions(checker, Thread::new, PATIENT);
    }

    private Questions questions(TransactionChecker checker, ThreadFactory factory, Duration patience) {
        cluster.createTopic("t", 1);
        LeaderCalls leaders =
                new LeaderCalls(new Routes(connections, options), connections, threads, options.requestTimeout());
        return new Questions(
                2,
                factory,
                checker,
                new RunningTransactions(),
                new EndCalls(leaders, "g"),
                counters,
                threads,
                patience);
    }

    private static void ask(Questions questions, int transaction, int attempt) throws Exception {
        TransactionCheck question = new TransactionCheck(
                new MessageId(UID, 0, transaction, true), Message.of("t", new byte[0]), Instant.EPOCH, attempt);
        questions.ask(new TopicPartition("t", 0), question).get(30, TimeUnit.SECONDS);
    }

    @Test
    void anErrorCountsAsUnknownAsAnExceptionDoes() throws Exception {
        try (Questions questions = questions(question -> {
            throw new AssertionError("on purpose");
        })) {
            ask(questions, 1, 1);
            assertThat(counters.snapshot().unknown()).isOne();
        }
    }

    @Test
    void withoutMemoryForACheckersThreadTheQuestionIsLeftForLater() throws Exception {
        AtomicInteger threadsMade = new AtomicInteger();
        ThreadFactory factory = work -> {
            if (threadsMade.getAndIncrement() == 0) {
                throw new OutOfMemoryError("on purpose");
            }
            return new Thread(work);
        };
        try (Questions questions = questions(question -> TransactionDecision.COMMIT, factory, PATIENT)) {
            assertThatCode(() -> ask(questions, 1, 1)).doesNotThrowAnyException();
            assertThat(counters.snapshot().asked()).isZero();
            ask(questions, 1, 2);
            assertThat(counters.snapshot().committed()).isOne();
        }
    }

    @Test
    void oneThatHangsIsWaitedForNoLongerAndNotCalledForTheSameTransactionAgain() throws Exception {
        CountDownLatch finish = new CountDownLatch(1);
        TransactionChecker hangs = question -> {
            if (question.id().offset() == 1) {
                finish.await();
            }
            return TransactionDecision.COMMIT;
        };
        try (Questions questions = questions(hangs, Thread::new, Duration.ofMillis(50))) {
            ask(questions, 1, 1);
            assertThat(counters.snapshot().committed()).isZero();
            ask(questions, 1, 2);
            assertThat(counters.snapshot().unknown()).isOne();
            ask(questions, 2, 1);
            Await.until("the other is answered", () -> counters.snapshot().committed() == 1);
            finish.countDown();
        }
    }

    /** A topic of the same name gives the same ids to other transactions. */
    @Test
    void aDecisionIsOfTheTopicThatTheHalfMessageIsIn() throws Exception {
        Set<Long> asked = ConcurrentHashMap.newKeySet();
        cluster.broker(1).script(frame -> {
            if (frame.api() == ApiKey.END_TRANSACTION) {
                asked.add(frame.header(EndTransactionRequest.parser()).getTopicUid());
            }
            return null;
        });
        try (Questions questions = questions(question -> TransactionDecision.COMMIT)) {
            ask(questions, 1, 1);
            assertThat(asked).containsExactly(UID);
        }
    }
}
