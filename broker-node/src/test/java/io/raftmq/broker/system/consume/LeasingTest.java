package io.raftmq.broker.system.consume;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.BatchResult;
import io.raftmq.client.Compression;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Filter;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageListener;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AckRequest;
import io.raftmq.client.wire.proto.AckRun;
import io.raftmq.client.wire.proto.LeaseTerms;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.client.wire.proto.ReceiveResponse;
import io.raftmq.client.wire.proto.TopicSettings;
import io.raftmq.store.GroupId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How much consumers take from a real node, and what they give back. Each test has a topic and a group of one name. */
@Tag("cluster")
@Timeout(180)
@SuppressWarnings("NullAway.Init")
class LeasingTest {
    private static final Duration FOR_EVER = Duration.ofMillis(Long.MAX_VALUE);
    /** Longer than any test waits. */
    private static final Duration LEASE = ofMinutes(10);

    private static final int MIB = 1 << 20;

    @TempDir
    static Path dir;

    private static SingleNode node;
    private static RaftMqClient client;
    private static Producer producer;

    @BeforeAll
    static void start() throws Exception {
        node = SingleNode.start(Nodes.config(1, dir, Map.of()));
        client = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort());
        producer = client.producer();
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    /** Every second message has the tag "even". */
    private static long topic(String name, int messages) throws Exception {
        long uid = node.createTopic(name, TopicSettings.getDefaultInstance());
        if (messages > 0) {
            producer.sendBatch(IntStream.range(0, messages)
                    .mapToObj(i -> Message.builder(name)
                            .tag(i % 2 == 0 ? "even" : "odd")
                            .body("m" + i)
                            .build())
                    .toList());
        }
        return uid;
    }

    private static PushConsumerOptions.Builder push(String name) {
        return PushConsumerOptions.builder(name)
                .subscribe(name)
                .startFrom(StartFrom.earliest())
                .lease(LEASE);
    }

    private static PushConsumer started(PushConsumerOptions.Builder options, MessageListener listener) {
        PushConsumer consumer = client.pushConsumer(options.build(), listener);
        consumer.start();
        return consumer;
    }

    private static SimpleConsumerOptions.Builder simple(String name) {
        return SimpleConsumerOptions.builder(name).subscribe(name).startFrom(StartFrom.earliest());
    }

    /** Takes so many messages, in calls of which none returns more than {@code most}. */
    private static List<MessageView> take(int count, int most, Supplier<List<MessageView>> call) {
        List<MessageView> all = new ArrayList<>();
        while (all.size() < count) {
            List<MessageView> some = call.get();
            assertThat(some.size()).isLessThanOrEqualTo(most);
            all.addAll(some);
        }
        return all;
    }

    @Test
    void aBusyMemberLeavesTheBacklogToOthers() throws Exception {
        topic("backlog", 300);
        CompletableFuture<ConsumeResult> finish = new CompletableFuture<>();
        try (PushConsumer busy = started(push("backlog").threads(5), message -> finish.join())) {
            Nodes.await("it works", () -> busy.stats().received() > 0);
            try (PushConsumer added = started(push("backlog"), message -> ConsumeResult.SUCCESS)) {
                Nodes.await("the added one did the rest", () -> added.stats().acked() == 295);
            }
            assertThat(busy.stats().received()).isEqualTo(5);
            finish.complete(ConsumeResult.SUCCESS);
        }
    }

    @Test
    void closingHandsBackWhatWasNotBegunWithoutWaitingForTheListener() throws Exception {
        topic("closing", 300);
        CompletableFuture<ConsumeResult> finish = new CompletableFuture<>();
        AtomicInteger calls = new AtomicInteger();
        PushConsumer first = started(
                push("closing").threads(1).closeTimeout(Duration.ZERO),
                message -> calls.incrementAndGet() > 100 ? finish.join() : ConsumeResult.SUCCESS);
        Nodes.await("the listener stands still", () -> calls.get() > 100);
        first.close();
        assertThat(first.stats().pending()).isZero();
        try (SimpleConsumer next = client.simpleConsumer(simple("closing").build())) {
            assertThat(next.receive(1_000, LEASE, Duration.ZERO)).hasSize(199).allMatch(m -> m.attempt() == 1);
        }
        finish.complete(ConsumeResult.SUCCESS);
    }

    @Test
    void closingRightAfterTheStartLeavesNothingLeased() throws Exception {
        topic("brief", 300);
        AtomicInteger calls = new AtomicInteger();
        started(push("brief").threads(1), message -> {
                    calls.incrementAndGet();
                    return ConsumeResult.SUCCESS;
                })
                .close();
        try (SimpleConsumer next = client.simpleConsumer(simple("brief").build())) {
            assertThat(next.receive(1_000, LEASE, Duration.ZERO))
                    .hasSize(300 - calls.get())
                    .allMatch(m -> m.attempt() == 1);
        }
    }

    @Test
    void longPollsPassStalledMessageGroups() throws Exception {
        ReceiveRequest poll = ReceiveRequest.newBuilder()
                .setTopicUid(topic("stalled", 0))
                .setGroup("stalled")
                .setStart(io.raftmq.client.wire.proto.StartFrom.START_EARLIEST)
                .setMaxMessages(100)
                .setLaneRun(16)
                .setInvisibleMs((int) LEASE.toMillis())
                .setMaxWaitMs(20)
                .build();
        producer.sendBatch(IntStream.range(0, 10_100)
                .mapToObj(i -> Message.builder("stalled")
                        .messageGroup("g" + i % 2)
                        .body("m")
                        .build())
                .toList());
        producer.send(
                Message.builder("stalled").messageGroup("healthy").body("m").build());
        Nodes.await("the healthy message", () -> {
            WireProbe.Reply reply = node.ask(ApiKey.RECEIVE, poll);
            return !reply.failed()
                    && reply.as(ReceiveResponse.parser()).getLeasesList().stream()
                            .anyMatch(lease -> lease.getFirstOffset() == 10_100);
        });
    }

    @Test
    void longPollsOfAGroupWithTooManyLeasesEndWithBusy() throws Exception {
        ReceiveRequest poll = ReceiveRequest.newBuilder()
                .setTopicUid(topic("leased", 0))
                .setGroup("leased")
                .setStart(io.raftmq.client.wire.proto.StartFrom.START_EARLIEST)
                .setMaxMessages(1_000)
                .setInvisibleMs((int) LEASE.toMillis())
                .setMaxWaitMs(20)
                .build();
        for (int i = 0; i < 11; i++) {
            producer.sendBatch(Collections.nCopies(10_000, Message.of("leased", new byte[1])));
        }
        Nodes.await("refused", () -> node.ask(ApiKey.RECEIVE, poll).failed());
        assertThat(SingleNode.code(node.ask(ApiKey.RECEIVE, poll))).isEqualTo(ErrorCode.BUSY);
    }

    @Test
    void anAckThatFreesAllMessageGroupsLeasesTheNextRunsInItsOwnEntry() throws Exception {
        long uid = topic("freed", 0);
        ReceiveRequest poll = ReceiveRequest.newBuilder()
                .setTopicUid(uid)
                .setGroup("freed")
                .setStart(io.raftmq.client.wire.proto.StartFrom.START_EARLIEST)
                .setMaxMessages(100)
                .setLaneRun(2)
                .setInvisibleMs((int) LEASE.toMillis())
                .setMaxWaitMs(30_000)
                .build();
        producer.sendBatch(IntStream.range(0, 8)
                .mapToObj(i -> Message.builder("freed")
                        .messageGroup("g" + i % 2)
                        .body("m")
                        .build())
                .toList());
        AckRequest.Builder ack = AckRequest.newBuilder().setTopicUid(uid).setGroup("freed");
        node.ask(ApiKey.RECEIVE, poll)
                .as(ReceiveResponse.parser())
                .getLeasesList()
                .forEach(lease -> ack.addRuns(AckRun.newBuilder()
                        .setFirstOffset(lease.getFirstOffset())
                        .setCount(lease.getCount())
                        .setLeaseId(lease.getLeaseId())));
        assertThat(ack.getRunsList()).extracting(AckRun::getFirstOffset).containsExactly(0L, 1L, 2L, 3L);
        long before = appliedIndex(uid);

        // On one connection, so that the poll is waiting when the ack arrives.
        try (WireProbe probe = new WireProbe(node.node.clientPort())) {
            probe.send(WireProbe.frame(ApiKey.RECEIVE.id(), 0, 1, poll.toByteArray(), new byte[0]));
            probe.send(WireProbe.frame(ApiKey.ACK.id(), 0, 2, ack.build().toByteArray(), new byte[0]));
            WireProbe.Reply one = probe.read();
            WireProbe.Reply other = probe.read();
            assertThat((one.correlation() == 1 ? one : other)
                            .as(ReceiveResponse.parser())
                            .getLeasesList())
                    .extracting(lease -> lease.getFirstOffset())
                    .containsExactly(4L, 5L, 6L, 7L);
        }
        assertThat(appliedIndex(uid)).isEqualTo(before + 1);
    }

    /** Read on the partition's loop, which sends an entry's responses before it publishes the index. */
    private static long appliedIndex(long uid) throws Exception {
        var partition = node.node.view().partitions().get(new GroupId(uid, 0));
        CompletableFuture<Long> index = new CompletableFuture<>();
        partition.whileLeading(leader -> index.complete(partition.status().appliedIndex()));
        return index.get();
    }

    @Test
    void messagesOfConsumersThatDiedTwiceAreProcessedAloneAsTheirFirstAttempt() throws Exception {
        ReceiveRequest dying = ReceiveRequest.newBuilder()
                .setTopicUid(topic("suspects", 10))
                .setGroup("suspects")
                .setMember("dying")
                .setStart(io.raftmq.client.wire.proto.StartFrom.START_EARLIEST)
                .setTerms(LeaseTerms.TERMS_PREFETCH)
                .setMaxMessages(10)
                .setInvisibleMs(1_000)
                .setMaxWaitMs(1_000)
                .build();
        client.admin().alterGroup("suspects", GroupSettings.unchanged().withMaxAttempts(1));
        for (int i = 0; i < 2; i++) {
            Nodes.await(
                    "leased",
                    () -> node.probe
                                    .ask(ApiKey.RECEIVE, dying)
                                    .as(ReceiveResponse.parser())
                                    .getLeasesCount()
                            > 0);
        }
        AtomicInteger running = new AtomicInteger();
        try (PushConsumer consumer = started(push("suspects"), message -> {
            boolean alone = running.incrementAndGet() == 1;
            LockSupport.parkNanos(10_000_000);
            running.decrementAndGet();
            return alone && message.attempt() == 1 ? ConsumeResult.SUCCESS : ConsumeResult.RETRY;
        })) {
            Nodes.await(
                    "all done",
                    () -> consumer.stats().acked() + consumer.stats().failed() == 10);
            assertThat(consumer.stats().failed()).isZero();
        }
    }

    @Test
    void moreThanAThousandRunsAreAcked() throws Exception {
        topic("runs", 2_400);
        try (SimpleConsumer consumer =
                client.simpleConsumer(simple("runs").subscribe("runs", "even").build())) {
            consumer.ack(take(1_200, 1_000, () -> consumer.receive(1_000, LEASE, FOR_EVER)));
        }
        assertThat(client.admin().groupProgress("runs", "runs").get(0).outstanding())
                .isZero();
    }

    @Test
    void moreThanAThousandRunsAreRenewed() throws Exception {
        topic("renewals", 2_400);
        CompletableFuture<Void> finish = new CompletableFuture<>();
        PushConsumerOptions options = push("renewals")
                .subscribe("renewals", "even")
                .batchSize(100)
                .batchWait(Duration.ofMillis(200))
                .threads(30)
                .lease(ofSeconds(4))
                .build();
        try (PushConsumer consumer = client.pushBatchConsumer(options, messages -> {
            finish.join();
            return BatchResult.success();
        })) {
            consumer.start();
            Nodes.await("renewed", () -> consumer.stats().renewals() >= 1_200);
            finish.complete(null);
        }
    }

    @Test
    void memoryLimitsCountUncompressedBytes() throws Exception {
        topic("zstd", 0);
        try (Producer compressing = client.producer(
                ProducerOptions.builder().compression(Compression.ZSTD).build())) {
            for (int i = 0; i < 24; i++) {
                compressing.send(Message.of("zstd", new byte[2 * MIB]));
            }
        }
        try (SimpleConsumer consumer = client.simpleConsumer(simple("zstd").build())) {
            assertThat(take(24, 8, () -> consumer.receive(1_000, LEASE, FOR_EVER)))
                    .allMatch(message -> message.attempt() == 1);
        }
        try (PullConsumer consumer = client.pullConsumer(PullConsumerOptions.defaults())) {
            consumer.assignTopic("zstd");
            assertThat(take(24, 3, () -> consumer.poll(FOR_EVER)))
                    .extracting(MessageView::offset)
                    .isEqualTo(LongStream.range(0, 24).boxed().toList());
        }
        for (PushMode mode : List.of(PushMode.SHARED, PushMode.QUEUE_BOUND)) {
            PushConsumerOptions options = PushConsumerOptions.builder("zstd-" + mode)
                    .subscribe("zstd")
                    .mode(mode)
                    .startFrom(StartFrom.earliest())
                    .threads(1)
                    .maxPendingBytes(4 * MIB)
                    .build();
            AtomicInteger largest = new AtomicInteger();
            try (PushConsumer consumer = client.pushBatchConsumer(options, messages -> {
                largest.accumulateAndGet(messages.size(), Math::max);
                return BatchResult.success();
            })) {
                consumer.start();
                Nodes.await("all done", () -> consumer.stats().succeeded() >= 24);
            }
            assertThat(largest.get()).as("%s", mode).isLessThanOrEqualTo(2);
        }
    }

    @Test
    void aReceiveQuotaCutsEachAnswer() throws Exception {
        topic("quota", 120);
        client.admin().setQuota(new Quota(Quota.Kind.TOPIC, "quota", 0, 0, 50, 0));
        try (SimpleConsumer consumer = client.simpleConsumer(simple("quota").build())) {
            assertThat(consumer.receive(1_000, LEASE, FOR_EVER)).hasSize(50);
        }
        for (int step = 1; step <= 2; step++) {
            Filter filter = new Filter(step == 1 ? "*" : "even");
            try (PullConsumer consumer = client.pullConsumer(
                    PullConsumerOptions.builder().filter(filter).build())) {
                consumer.assignTopic("quota");
                int distance = step;
                assertThat(take(120 / step, 120, () -> consumer.poll(FOR_EVER)))
                        .as("a batch that is cut is read on where it was cut")
                        .extracting(MessageView::offset)
                        .isEqualTo(LongStream.range(0, 120 / step)
                                .map(i -> i * distance)
                                .boxed()
                                .toList());
            }
        }
    }

    @Test
    void anInterruptedOrCancelledReceiveKeepsNothing() throws Exception {
        topic("interrupted", 0);
        try (SimpleConsumer consumer =
                client.simpleConsumer(simple("interrupted").build())) {
            assertThat(consumer.receive(1, LEASE, Duration.ZERO)).isEmpty();
            CompletableFuture<FailureCode> thrown = new CompletableFuture<>();
            Thread waiting = new Thread(() -> {
                try {
                    consumer.receive(10, LEASE, FOR_EVER);
                } catch (RaftMqException e) {
                    thrown.complete(e.code());
                }
            });
            waiting.start();
            Nodes.await("it waits", () -> waiting.getState() == Thread.State.WAITING);
            waiting.interrupt();
            assertThat(thrown.get()).isEqualTo(FailureCode.INTERRUPTED);
            consumer.receiveAsync(10, LEASE, FOR_EVER).cancel(true);
            producer.send(Message.of("interrupted", new byte[1]));
            assertThat(consumer.receive(10, LEASE, ofSeconds(60)))
                    .extracting(MessageView::attempt)
                    .containsExactly(1);
        }
    }

    @Test
    void withoutTheRetryDelayAMessageIsBackWhenItsInvisibleTimeEnds() throws Exception {
        topic("invisible", 1);
        client.admin().alterGroup("invisible", GroupSettings.unchanged().withRetry(RetryPolicy.fixed(LEASE)));
        try (SimpleConsumer consumer = client.simpleConsumer(
                simple("invisible").retryDelayAfterTimeout(false).build())) {
            assertThat(consumer.receive(1, ofSeconds(1), FOR_EVER)).hasSize(1);
            assertThat(consumer.receive(1, LEASE, ofSeconds(60)))
                    .extracting(MessageView::attempt)
                    .containsExactly(2);
        }
    }

    @Test
    void aReaderOfDeadLettersWaitsForTopicsThatTheGroupTakesUpLater() throws Exception {
        topic("later", 1);
        client.admin().alterGroup("later", GroupSettings.unchanged().withMaxAttempts(3));
        try (SimpleConsumer reader = client.simpleConsumer(SimpleConsumerOptions.builder("reader")
                        .subscribe("%DLQ%later")
                        .build());
                SimpleConsumer consumer = client.simpleConsumer(simple("later").build())) {
            assertThat(reader.receive(1, LEASE, Duration.ZERO)).isEmpty();
            CompletableFuture<List<MessageView>> letters = reader.receiveAsync(1, LEASE, ofSeconds(60));
            consumer.reject(consumer.receive(1, LEASE, FOR_EVER).get(0), "");
            assertThat(letters.get()).hasSize(1);
        }
    }
}
