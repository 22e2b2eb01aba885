package io.raftmq.broker.system.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.LogDamage;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.Filter;
import io.raftmq.client.Message;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.OffsetReset;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.StreamConsumer;
import io.raftmq.client.StreamConsumerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.FetchRequest;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Native reads of a history that is only in the store, and several times the size of the cache. */
@Tag("cluster")
class TierReadTest {
    private static final String TOPIC = "history";
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC, 0);
    private static final int COUNT = 60;
    private static final Duration POLL = Duration.ofMillis(20);

    private static TierCluster tier;
    private static Admin admin;

    @BeforeAll
    static void archive(@TempDir Path dir) throws Exception {
        tier = TierCluster.start(dir, 1, Map.of("tier.cache.bytes", "128KiB", "tier.chunk.bytes", "128KiB"));
        admin = tier.client().admin();
        createArchived(TOPIC);
    }

    /** Tests of outages use their own topic, so that no load of another test can fill their cache. */
    private static long createArchived(String topic) throws Exception {
        long uid = tier.createTopic(topic, 1);
        send(topic, COUNT);
        tier.awaitArchived(topic);
        return uid;
    }

    @BeforeEach
    void startCold() {
        tier.restoreStore();
        tier.evictCaches();
    }

    @AfterAll
    static void stop() {
        tier.close();
    }

    private static byte[] body(int number) {
        byte[] body = new byte[number % 2 == 0 ? 20_000 : 500];
        new Random(number).nextBytes(body);
        return body;
    }

    private static void send(String topic, int count) {
        try (Producer producer = tier.client().producer()) {
            for (int i = 0; i < count; i++) {
                producer.send(Message.builder(topic)
                        .body(body(i))
                        .tag("t" + i % 3)
                        .key("k" + i % 5)
                        .uniqueId("" + i)
                        .build());
            }
        }
    }

    private static PullConsumer pull(String topic, String filter) {
        PullConsumer consumer = tier.client()
                .pullConsumer(PullConsumerOptions.builder()
                        .filter(new Filter(filter))
                        .offsetReset(OffsetReset.EARLIEST)
                        .build());
        consumer.assign(List.of(new TopicPartition(topic, 0)));
        return consumer;
    }

    private static List<MessageView> take(int count, Function<Duration, List<MessageView>> poll) throws Exception {
        List<MessageView> taken = new ArrayList<>();
        Nodes.await(count + " messages", () -> {
            taken.addAll(poll.apply(POLL));
            return taken.size() >= count;
        });
        return taken;
    }

    private static void assertEvery(int step, Stream<MessageView> messages) {
        List<MessageView> all = messages.toList();
        assertThat(all)
                .map(MessageView::uniqueId)
                .isEqualTo(IntStream.range(0, COUNT / step)
                        .mapToObj(i -> "" + i * step)
                        .toList());
        all.forEach(message -> assertThat(message.body()).isEqualTo(body(Integer.parseInt(message.uniqueId()))));
    }

    @Test
    void consumersReadAllOfItWithAndWithoutAFilter() throws Exception {
        int before = tier.storeReads();
        try (PullConsumer all = pull(TOPIC, "*");
                PullConsumer some = pull(TOPIC, "t0")) {
            all.seek(PARTITION, 0);
            assertEvery(3, take(COUNT / 3, some::poll).stream());
            assertEvery(1, take(COUNT, all::poll).stream());
        }
        assertThat(tier.storeReads()).isGreaterThan(before);
    }

    @Test
    void lookupsFindArchivedMessages() {
        assertEvery(5, admin.find(MessageQuery.byKey(TOPIC, "k0")));
        assertEvery(1, admin.find(MessageQuery.byTime(TOPIC, Instant.EPOCH, null)));
        MessageView found =
                admin.find(MessageQuery.byUniqueId(TOPIC, "8")).findFirst().orElseThrow();
        tier.evictCaches();
        assertThat(admin.message(found.id()).orElseThrow().body()).isEqualTo(body(8));
        tier.evictCaches();
        assertThat(admin.trace(PARTITION, 8).message().body()).isEqualTo(body(8));
    }

    @Test
    void deadLettersOfArchivedMessagesAreListedReadAndResent() throws Exception {
        var options = SimpleConsumerOptions.builder("rejecting")
                .subscribe(TOPIC, "t0")
                .startFrom(StartFrom.earliest());
        try (SimpleConsumer consumer = tier.client().simpleConsumer(options.build())) {
            Function<Duration, List<MessageView>> receive = wait -> consumer.receive(32, Duration.ofMinutes(5), wait);
            take(COUNT / 3, receive).forEach(message -> consumer.reject(message, "test"));
            tier.evictCaches();
            assertEvery(
                    3,
                    admin.deadLetters("rejecting", DeadLetterFilter.all(), null, 100).letters().stream()
                            .map(letter -> letter.message()));
            try (PullConsumer letters = pull("%DLQ%rejecting/" + TOPIC, "*")) {
                assertEvery(3, take(COUNT / 3, letters::poll).stream());
            }
            assertThat(admin.resendDeadLetters("rejecting", DeadLetterFilter.all()))
                    .isEqualTo(COUNT / 3);
            assertEvery(3, take(COUNT / 3, receive).stream().sorted(Comparator.comparingLong(MessageView::offset)));
        }
    }

    @Test
    void aStreamGroupSkipsNothingInAnOutage() throws Exception {
        createArchived("streamed");
        tier.failStore();
        int before = tier.storeReads();
        var options = StreamConsumerOptions.builder("stream")
                .subscribe("streamed", Filter.all())
                .startFrom(StartFrom.earliest());
        try (StreamConsumer consumer = tier.client().streamConsumer(options.build())) {
            Nodes.await("a failed read", () -> {
                assertThat(consumer.poll(POLL)).isEmpty();
                return tier.storeReads() > before;
            });
            tier.restoreStore();
            assertEvery(1, take(COUNT, consumer::poll).stream());
        }
    }

    @Test
    void aHungStoreFailsFetchesOfTheArchiveAndDelaysNoOthers() throws Exception {
        long uid = createArchived("hung");
        tier.createTopic("tail", 1);
        tier.blockStore();
        try (WireProbe probe = new WireProbe(tier.nodes().get(0).clientPort());
                PullConsumer tail = pull("tail", "t0")) {
            for (int offset = 0; offset < COUNT; offset += 3) {
                FetchRequest fetch = FetchRequest.newBuilder()
                        .setTopicUid(uid)
                        .setOffset(offset)
                        .setFilter(offset % 2 == 0 ? "" : "t0")
                        .build();
                probe.send(WireProbe.frame(ApiKey.FETCH.id(), 0, offset, fetch.toByteArray(), new byte[0]));
            }
            send("tail", 4);
            assertThat(take(2, tail::poll)).map(MessageView::offset).containsExactly(0L, 3L);
            for (int offset = 0; offset < COUNT; offset += 3) {
                assertThat(probe.read().failure().getArchiveUnavailable()).isTrue();
            }
        }
    }

    @Test
    void anEntryThatWasGivenUpBeforeItsUploadIsSkippedAndCanBeSentAgain(@TempDir Path dir) throws Exception {
        try (TierCluster own = TierCluster.start(dir, 1)) {
            TestCluster cluster = own.cluster();
            own.createTopic("orders", 1, TopicSettings.defaults());
            try (Orders before = Orders.at(cluster.node(1))) {
                assertThat(duplicates(before)).containsOnly(false);
            }
            cluster.stop(1);
            LogDamage.flipAByteOf("orders#1.", cluster.directory(1).resolve("store/log"));
            cluster.start(1);
            assertThat(Orders.command(cluster.node(1), 0, "node scrub --rate 1GiB --accept-loss"))
                    .contains("GIVEN UP");
            Orders.command(cluster.node(1), 0, "topic alter orders --local-retention 1ms");
            own.awaitArchived("orders");
            try (Orders after = Orders.at(cluster.node(1))) {
                assertThat(after.pull("orders", 2)).containsExactly(0, 2);
                assertThat(after.receive("orders", 2)).containsExactly(0, 2);
            }
            assertThat(cluster.node(1).view().counters().tier().readRequests.sum())
                    .isPositive();

            cluster.restartWith(1, Map.of());
            own.failStore();
            try (Orders again = Orders.at(cluster.node(1))) {
                assertThat(duplicates(again)).containsExactly(true, false, true);
                assertThat(duplicates(again)).containsOnly(true);
            }
        }
    }

    /** Sends three orders with dedupe keys, and tells which were duplicates. */
    private static List<Boolean> duplicates(Orders orders) {
        try (Producer producer = orders.client().producer()) {
            return IntStream.range(0, 3)
                    .mapToObj(number -> Message.builder("orders")
                            .dedupeKey("k" + number)
                            .body(Orders.body("orders", number) + " ".repeat(600))
                            .build())
                    .map(message -> producer.send(message).duplicate())
                    .toList();
        }
    }

    @Test
    void aMissingObjectIsNamedAndNeverSkipped() throws Exception {
        Path object = tier.objects(TOPIC).get(1);
        String key = tier.storeDirectory().relativize(object).toString();
        byte[] content = Files.readAllBytes(object);
        Files.delete(object);
        try {
            tier.evictCaches();
            assertThatThrownBy(() ->
                            admin.find(MessageQuery.byTime(TOPIC, null, null)).toList())
                    .hasMessageContainingAll("DAMAGED_DATA", key, "missing");
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            ByteArrayOutputStream err = new ByteArrayOutputStream();
            assertThat(RaftMqCli.run(
                            out, err, "-b", "127.0.0.1:" + tier.nodes().get(0).clientPort(), "consume", TOPIC))
                    .isNotZero();
            assertThat(err.toString(UTF_8)).contains(key);
            assertThat(out.toByteArray()).startsWith(body(0));
        } finally {
            Files.write(object, content);
        }
    }
}
