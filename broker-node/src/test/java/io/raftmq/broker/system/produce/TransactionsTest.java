package io.raftmq.broker.system.produce;

import static io.raftmq.broker.NodeInternals.servicesOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.QueueReader;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.gateway.common.DueChecks;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.LocalTransaction;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.OpenTransaction;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.Transaction;
import io.raftmq.client.TransactionChecker;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.TransactionResult;
import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.slf4j.LoggerFactory;

/** Transactions through three nodes, of which the leader may end at any time. */
@Tag("cluster")
class TransactionsTest {
    /** Of a producer whose answer is not wanted. */
    private static final TransactionChecker NOBODY_KNOWS = question -> TransactionDecision.UNKNOWN;

    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(3, Map.of());

    @SuppressWarnings("NullAway.Init")
    private static RaftMqClient client;

    @BeforeAll
    static void start() {
        client = cluster.client();
    }

    @Test
    void whatIsCommittedIsSeenAndWhatIsRolledBackNeverIs() throws Exception {
        cluster.createTopic("plain", 1);
        try (TransactionProducer producer = producer("plain", NOBODY_KNOWS)) {
            for (int i = 0; i < 10; i++) {
                TransactionDecision decision = i % 2 == 0 ? TransactionDecision.COMMIT : TransactionDecision.ROLLBACK;
                TransactionResult result = producer.send(message("plain", i), ignored -> decision);
                assertThat(result.decision()).isEqualTo(decision);
                assertThat(result.receipts()).hasSize(i % 2 == 0 ? 1 : 0);
            }
            assertThat(visible("plain")).containsExactly("0", "2", "4", "6", "8");
            assertThat(client.admin().openTransactions("plain", "", 10)).isEmpty();
            assertThat(producer.stats()).isEqualTo(new TransactionProducer.Stats(10, 5, 5, 0, 0, 0));
        }
    }

    @Test
    void anotherNodeLearnsExactlyWhereChecksAreDue() throws Exception {
        GroupId undecided = new GroupId(cluster.createTopic("due", 1), 0);
        TransactionProducerOptions options = TransactionProducerOptions.builder("due-group")
                .topic("due")
                .firstCheck(Duration.ofMillis(300))
                .checkInterval(Duration.ofMillis(200))
                .build();
        try (RaftMqClient leaving = RaftMqClient.connect(cluster.bootstrap());
                TransactionProducer producer = leaving.transactionProducer(options, NOBODY_KNOWS)) {
            producer.begin(List.of(message("due", 1)));
        }
        GatewayServices node = servicesOf(cluster.node(1));
        int noNode = -1; // so that it asks every node over the network
        DueChecks checks = new DueChecks(noNode, new GatewayPeers(node.links(), node.api()::image), node.api()::image);

        Nodes.await("only that partition is due", () -> {
            Predicate<GroupId> due = checks.inCluster().join();
            return due.test(undecided) && !due.test(new GroupId(undecided.topicUid(), 1));
        });
        client.admin()
                .resolveTransaction(
                        client.admin().openTransactions("due", "", 1).get(0).id(), TransactionDecision.ROLLBACK);
        Nodes.await("it is no longer due", () -> !checks.inCluster().join().test(undecided));
    }

    @Test
    void aDecisionIsMadeOnceWhoeverMakesIt() throws Exception {
        cluster.createTopic("once", 1);
        try (TransactionProducer producer = producer("once", NOBODY_KNOWS)) {
            Transaction committed = producer.begin(List.of(message("once", 1)));
            assertThat(visible("once")).isEmpty();
            SendReceipt receipt = committed.commit().get(0);
            assertThat(committed.commit()).containsExactly(receipt);
            assertThatThrownBy(committed::rollback).isInstanceOfSatisfying(RaftMqException.class, e -> {
                assertThat(e.code()).isEqualTo(FailureCode.TRANSACTION_DECIDED);
                assertThat(e).hasMessageContaining("committed by its producer");
            });

            Transaction resolved = producer.begin(List.of(message("once", 2)));
            OpenTransaction open =
                    client.admin().openTransactions("once", "once-group", 10).get(0);
            assertThat(open.id()).isEqualTo(resolved.ids().get(0));
            client.admin().resolveTransaction(open.id(), TransactionDecision.ROLLBACK);
            client.admin().resolveTransaction(open.id(), TransactionDecision.ROLLBACK);
            assertThatThrownBy(resolved::commit)
                    .isInstanceOf(RaftMqException.class)
                    .hasMessageContaining("rolled back by an operator");
            assertThat(visible("once")).containsExactly("1");
            assertThat(client.admin().message(receipt.messageId()).orElseThrow().bodyAsString())
                    .isEqualTo("1");
        }
    }

    @Test
    void aHalfMessageOutlivesItsLeaderAndIsCommittedAtTheNextOne() throws Exception {
        long uid = cluster.createTopic("half", 1);
        try (TransactionProducer producer = producer("half", NOBODY_KNOWS)) {
            List<Transaction> open = new ArrayList<>();
            for (int i = 0; i < 20; i++) {
                open.add(producer.begin(List.of(message("half", i))));
            }
            int leader = cluster.leaderOf(uid);
            cluster.stop(leader);
            for (int i = 0; i < 20; i++) {
                if (i % 2 == 0) {
                    open.get(i).commit();
                } else {
                    open.get(i).rollback();
                }
            }
            assertThat(visible("half")).containsExactly(even(20));
            cluster.start(leader);
        }
    }

    @Test
    void commitsOnTheirWayWhileTheLeaderEndsTakeEffectOnce() throws Exception {
        long uid = cluster.createTopic("onTheWay", 1);
        ExecutorService senders = Executors.newFixedThreadPool(8);
        try (TransactionProducer producer = producer("onTheWay", NOBODY_KNOWS)) {
            int leader = cluster.leaderOf(uid);
            AtomicInteger begun = new AtomicInteger();
            List<CompletableFuture<SendReceipt>> committing = new ArrayList<>();
            for (int i = 0; i < 400; i++) {
                int number = i;
                committing.add(CompletableFuture.supplyAsync(
                        () -> {
                            begun.incrementAndGet();
                            return committed(producer, message("onTheWay", number));
                        },
                        senders));
            }
            Nodes.await("some on the way", () -> begun.get() > 100);
            cluster.stop(leader);
            Set<Long> offsets = new TreeSet<>();
            for (CompletableFuture<SendReceipt> each : committing) {
                offsets.add(each.get(60, TimeUnit.SECONDS).offset());
            }
            assertThat(offsets).as("one place each").hasSize(400);
            assertThat(visible("onTheWay"))
                    .containsExactlyInAnyOrderElementsOf(
                            IntStream.range(0, 400).mapToObj(Integer::toString).toList());
            cluster.start(leader);
        } finally {
            senders.shutdownNow();
        }
    }

    @Test
    void afterTheirProducerAndTheLeaderAreGoneAnotherProducerOfTheGroupIsAsked() throws Exception {
        long uid = cluster.createTopic("asked", 1);
        TransactionProducerOptions options = TransactionProducerOptions.builder("asked-group")
                .topic("asked")
                .firstCheck(Duration.ofMillis(500))
                .checkInterval(Duration.ofMillis(200))
                .build();
        try (TransactionProducer first = client.transactionProducer(options, NOBODY_KNOWS)) {
            for (int i = 0; i < 20; i++) {
                first.begin(List.of(message("asked", i)));
            }
        }
        int leader = cluster.leaderOf(uid);
        cluster.stop(leader);
        Map<String, Integer> asked = new ConcurrentHashMap<>();
        TransactionChecker checker = question -> {
            String body = new String(question.message().body(), UTF_8);
            int times = Objects.requireNonNull(asked.merge(body, 1, Integer::sum));
            assertThat(question.attempt()).isGreaterThanOrEqualTo(times);
            return times == 1
                    ? TransactionDecision.UNKNOWN
                    : Integer.parseInt(body) % 2 == 0 ? TransactionDecision.COMMIT : TransactionDecision.ROLLBACK;
        };
        try (TransactionProducer second = client.transactionProducer(options, checker)) {
            Nodes.await(
                    "all decided",
                    () -> client.admin().openTransactions("asked", "", 100).isEmpty());
            assertThat(visible("asked")).containsExactlyInAnyOrder(even(20));
            Nodes.await(
                    "all decisions are counted",
                    () -> second.stats().committed() == 10 && second.stats().rolledBack() == 10);
        }
        cluster.start(leader);
    }

    @Test
    void whatNobodyDecidesIsRolledBackAtItsTimeout() throws Exception {
        cluster.createTopic("forced", 1);
        TransactionProducerOptions options = TransactionProducerOptions.builder("forced-group")
                .topic("forced")
                .firstCheck(Duration.ofMillis(300))
                .timeout(Duration.ofMillis(1_000))
                .build();
        try (TransactionProducer producer = client.transactionProducer(options, NOBODY_KNOWS)) {
            Transaction forgotten = producer.begin(List.of(message("forced", 1)));
            Nodes.await(
                    "rolled back",
                    () -> client.admin().openTransactions("forced", "", 10).isEmpty());
            assertThatThrownBy(forgotten::commit).isInstanceOfSatisfying(RaftMqException.class, e -> {
                assertThat(e.code()).isEqualTo(FailureCode.TRANSACTION_DECIDED);
                assertThat(e).hasMessageContaining("rolled back by its timeout");
            });
            assertThat(visible("forced")).isEmpty();
        }
    }

    @Test
    void anExpiredTransactionIsReportedAndCanBeReleasedAfterAFailover() throws Exception {
        cluster.createTopic("expired", 1);
        TransactionProducerOptions options = TransactionProducerOptions.builder("expired-group")
                .topic("expired")
                .timeout(Duration.ofMillis(1_000))
                .firstCheck(Duration.ofMillis(300))
                .build();
        Logger log = (Logger) LoggerFactory.getLogger("io.raftmq.broker.replica.runtime.TransactionExpiryLog");
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.list = new CopyOnWriteArrayList<>();
        lines.start();
        log.addAppender(lines);
        try {
            try (TransactionProducer producer = client.transactionProducer(options, NOBODY_KNOWS)) {
                producer.begin(List.of(
                        Message.builder("expired").key("order-17").body("17").build()));
            }
            Nodes.await(
                    "the expiry",
                    () -> !client.admin().expiredTransactions("expired", "", 10).isEmpty());
            Nodes.await(
                    "its log line",
                    () -> lines.list.stream()
                            .anyMatch(line -> line.getFormattedMessage().contains(": 1 transactions expired")));
        } finally {
            log.detachAppender(lines);
        }
        int leader = client.admin()
                .describeTopic("expired")
                .orElseThrow()
                .partitions()
                .get(0)
                .leader();
        cluster.stop(leader);
        cluster.start(leader);

        MessageId id = client.admin()
                .expiredTransactions("expired", "expired-group", 10)
                .get(0)
                .id();
        assertThat(client.admin().expiredTransactions("expired", "other", 10)).isEmpty();
        BrokerNode node = cluster.node(leader);
        assertThat(Orders.command(node, 0, "transaction list expired --expired"))
                .contains(id + "  expired-group");
        assertThat(Orders.command(node, 0, "message get " + id)).contains("order-17");
        assertThat(Orders.command(node, 0, "message query expired --key order-17"))
                .contains(id.toString());
        assertThat(Orders.command(node, 0, "message trace " + id)).contains("raftmq transaction resolve");
        assertThat(Orders.command(node, 4, "doctor"))
                .containsPattern("expired without a decision, in the topics expired");
        assertThat(visible("expired")).isEmpty();

        Orders.command(node, 0, "transaction resolve " + id + " --commit");
        assertThat(visible("expired")).containsExactly("17");
        assertThat(client.admin().expiredTransactions("expired", "", 10)).isEmpty();
    }

    @Test
    void messagesOfSeveralPartitionsBecomeVisibleTogetherOrNotAtAll() throws Exception {
        client.admin().createTopic("spread", 3, io.raftmq.client.TopicSettings.defaults());
        List<Message> messages = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            messages.add(Message.builder("spread")
                    .partition(i % 3)
                    .body(Integer.toString(i))
                    .build());
        }
        try (TransactionProducer producer = producer("spread", NOBODY_KNOWS)) {
            assertThat(producer.send(messages, ignored -> TransactionDecision.ROLLBACK)
                            .decision())
                    .isEqualTo(TransactionDecision.ROLLBACK);
            assertThat(visible("spread")).isEmpty();
            List<SendReceipt> receipts = producer.send(messages, ignored -> TransactionDecision.COMMIT)
                    .receipts();
            assertThat(receipts).extracting(SendReceipt::partition).containsExactly(0, 1, 2, 0, 1, 2, 0, 1, 2);
            assertThat(visible("spread")).containsExactlyInAnyOrder("0", "1", "2", "3", "4", "5", "6", "7", "8");
        }
    }

    @Test
    void aMessageIsSeenSoonAfterItsCommit() throws Exception {
        cluster.createTopic("soon", 1);
        Map<String, Long> seenNanos = new ConcurrentHashMap<>();
        PushConsumerOptions options = PushConsumerOptions.builder("soon-readers")
                .subscribe("soon")
                .startFrom(StartFrom.earliest())
                .lease(Duration.ofSeconds(10)) // so that a lease whose answer dies with a leader soon runs out
                .build();
        long[] millionths = new long[300];
        try (TransactionProducer producer = producer("soon", NOBODY_KNOWS);
                PushConsumer consumer = client.pushConsumer(options, message -> {
                    seenNanos.put(message.bodyAsString(), System.nanoTime());
                    return ConsumeResult.SUCCESS;
                })) {
            consumer.start();
            for (int i = 0; i < millionths.length; i++) {
                String body = Integer.toString(i);
                long[] from = new long[1];
                LocalTransaction<RuntimeException> local = transaction -> {
                    from[0] = System.nanoTime();
                    return TransactionDecision.COMMIT;
                };
                producer.send(message("soon", i), local);
                Nodes.await("seen", () -> seenNanos.containsKey(body));
                millionths[i] = (Objects.requireNonNull(seenNanos.get(body)) - from[0]) / 1_000;
            }
        }
        Arrays.sort(millionths);
        long median = millionths[millionths.length / 2];
        System.out.printf(
                "commit to listener: p50 %d us, p99 %d us, max %d us%n",
                median, millionths[millionths.length * 99 / 100], millionths[millionths.length - 1]);
        if (Simulation.isActive()) {
            assertThat(median).as("median latency in microseconds").isLessThan(500_000);
        }
    }

    private static TransactionProducer producer(String topic, TransactionChecker checker) {
        return client.transactionProducer(
                TransactionProducerOptions.builder(topic + "-group")
                        .topic(topic)
                        .build(),
                checker);
    }

    private static SendReceipt committed(TransactionProducer producer, Message message) {
        return producer.send(message, ignored -> TransactionDecision.COMMIT)
                .receipts()
                .get(0);
    }

    private static Message message(String topic, int number) {
        return Message.of(topic, Integer.toString(number).getBytes(UTF_8));
    }

    /** The bodies of everything in a topic, up to its ends. */
    private static List<String> visible(String topic) throws Exception {
        List<String> bodies = new ArrayList<>();
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            consumer.assignTopic(topic);
            for (TopicPartition partition : consumer.assignment()) {
                long end = consumer.endOffset(partition);
                Nodes.await("messages of " + topic + " below " + end, () -> {
                    QueueReader.poll(consumer, Duration.ofMillis(200))
                            .forEach(message -> bodies.add(message.bodyAsString()));
                    return consumer.position(partition) >= end;
                });
            }
        }
        return bodies;
    }

    private static String[] even(int below) {
        return IntStream.range(0, below)
                .filter(i -> i % 2 == 0)
                .mapToObj(Integer::toString)
                .collect(Collectors.toList())
                .toArray(String[]::new);
    }
}
