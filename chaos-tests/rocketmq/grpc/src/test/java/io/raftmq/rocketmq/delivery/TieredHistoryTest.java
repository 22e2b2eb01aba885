package io.raftmq.rocketmq.delivery;

import static io.raftmq.rocketmq.grpc.Fixture.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.chaos.tier.TestStore;
import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.SendReceipt;
import io.raftmq.client.TopicSettings;
import io.raftmq.rocketmq.Broker;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A history of several times {@code log.max.bytes}, on three nodes with the default heap. Only disk pressure frees their logs. */
@Isolated("its traffic would starve the other clusters")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("realtime")
@Tag("release")
class TieredHistoryTest {
    private static final String TOPIC = "history";
    private static final int SEGMENT_BYTES = 16 << 20;
    private static final int LOG_BYTES = 4 * SEGMENT_BYTES;
    private static final long HISTORY_BYTES = Long.getLong("tier.history", 3) * LOG_BYTES;
    private static final int BODY_BYTES = 256 << 10;
    private static final int MESSAGES = (int) (HISTORY_BYTES / BODY_BYTES);
    private static final int IN_FLIGHT = 64;
    private static final int DIGITS = 8;
    private static final int CORRUPT = -1;
    private static final String NOISE = noise();
    private static final List<CompletableFuture<SendReceipt>> RECEIPTS = new ArrayList<>();
    private static final Map<Library, Reader> READERS = new ConcurrentHashMap<>();
    private static final ClosingConsumers CLOSING = new ClosingConsumers();

    private static TieredSite tiered;
    private static Site site;
    private static Admin admin;

    private record Reader(String group, AutoCloseable consumer, Set<Integer> received) {}

    @BeforeAll
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    static void sendHistory(@TempDir Path dir) throws Exception {
        tiered = TieredSite.start(
                TestStore.start(dir, Broker.freeBasePort()),
                settings -> Broker.startProcesses("tiered-history", 3, settings),
                "log.segment.bytes=" + SEGMENT_BYTES,
                "log.max.bytes=" + LOG_BYTES,
                "tier.cache.bytes=" + LOG_BYTES);
        site = tiered.site();
        admin = tiered.probe().admin();
        admin.alterTopic(
                site.createTopic(TOPIC), Site.QUEUES, TopicSettings.defaults().withLocalRetention(Duration.ofHours(6)));
        for (Library library : Library.values()) {
            READERS.put(library, pausedReader(library));
        }
        try (Producer producer = site.nativeClient()
                .producer(ProducerOptions.builder()
                        .deliveryTimeout(TierProbe.TIMEOUT)
                        .maxBlock(TierProbe.TIMEOUT)
                        .build())) {
            for (int number = 0; number < MESSAGES; number++) {
                if (number >= IN_FLIGHT) {
                    RECEIPTS.get(number - IN_FLIGHT).join();
                }
                RECEIPTS.add(producer.sendAsync(Message.builder(TOPIC)
                        .partition(number % Site.QUEUES)
                        .key("key-" + number)
                        .body(body(number))
                        .build()));
            }
            RECEIPTS.forEach(CompletableFuture::join);
        }
    }

    private static Reader pausedReader(Library library) throws Exception {
        Site.Group group = site.declare(Site.name("readers"), 16);
        Set<Integer> received = ConcurrentHashMap.newKeySet();
        AutoCloseable consumer = library.start(site, new Member(group, Map.of(TOPIC, "*"), group.name(), body -> {
            received.add(numberOf(body));
            return true;
        }));
        admin.pauseGroup(group.name());
        return new Reader(group.name(), consumer, received);
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS) // a reader that stalls fails much sooner, in await
    void eachProtocolReadsAllOfIt() throws Exception {
        READERS.values().forEach(reader -> admin.resumeGroup(reader.group()));
        for (Library library : Library.values()) {
            Set<Integer> received = READERS.get(library).received();
            for (int count; (count = received.size()) < MESSAGES; ) {
                int before = count;
                await(
                        library + " has more than " + before + " of " + MESSAGES + " messages",
                        () -> received.size() > before);
            }
            assertThat(received).as("%s", library).doesNotContain(CORRUPT);
            CLOSING.add(READERS.remove(library).consumer());
        }
        assertThat(tiered.probe().total(TierProbe.READ_BYTES)).isGreaterThan(HISTORY_BYTES - LOG_BYTES);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 33, 99})
    @SuppressWarnings("deprecation")
    void messagesAreFoundByKey(int percent) throws Exception {
        int number = MESSAGES * percent / 100;
        assertThat(numbers(admin.find(MessageQuery.byKey(TOPIC, "key-" + number))))
                .containsExactly(number);
        assertThat(site.classicClient()
                        .queryMessage(TOPIC, "key-" + (number + 1), 8, 0, Long.MAX_VALUE)
                        .getMessageList())
                .map(message -> numberOf(new String(message.getBody(), UTF_8)))
                .containsOnly(number + 1);
        String page = TierProbe.get(
                site.httpAddresses().get(0), "/api/v1/topics/" + TOPIC + "/messages?key=key-" + (number + 2));
        assertThat(new ObjectMapper().readTree(page).findValuesAsText("body"))
                .map(TieredHistoryTest::numberOf)
                .containsExactly(number + 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 51})
    @SuppressWarnings("deprecation")
    void messagesAreFoundByIdAndTime(int percent) throws Exception {
        int number = MESSAGES * percent / 100;
        MessageView message =
                admin.message(RECEIPTS.get(number).join().messageId()).orElseThrow();
        assertThat(numberOf(message.bodyAsString())).isEqualTo(number);

        Instant time = message.storeTime();
        List<MessageView> found = admin.find(
                        MessageQuery.byTime(TOPIC, time, time.plusMillis(1)).in(message.partition()))
                .toList();
        assertThat(numbers(found.stream())).contains(number).doesNotContain(CORRUPT);
        assertThat(site.classicClient()
                        .searchOffset(new MessageQueue(TOPIC, "raftmq", message.partition()), time.toEpochMilli()))
                .isEqualTo(found.get(0).offset());
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aReplacedNodeCopiesUnderAFifth() throws Exception {
        String node = site.httpAddresses().get(2);
        List<JsonNode> before = TierProbe.replicas(site.httpAddresses().get(0), TOPIC);
        assertThat(before).hasSize(Site.QUEUES);
        tiered.cluster().cluster("wipe", "3");
        tiered.cluster().cluster("restart", "3");
        for (JsonNode source : before) {
            await(
                    "a copy of " + source,
                    () -> TierProbe.replicas(node, TOPIC).stream()
                            .anyMatch(copy -> copy.get("partition").equals(source.get("partition"))
                                    && copy.get("applied").asLong()
                                            >= source.get("applied").asLong()));
        }

        long copied = logEnd(tiered.cluster().directory().resolve("n3/data/store/log"))
                + TierProbe.metric(node, "raftmq_state_bytes")
                + TierProbe.metric(node, TierProbe.READ_BYTES);
        System.out.println("the new node copied at most " + copied + " of " + HISTORY_BYTES + " bytes");
        // The tail does not shrink with the history, so the bound is a fifth of the full one.
        assertThat(copied).isLessThan(10L * LOG_BYTES / 5);
    }

    /** A segment is named by its position, so this also counts what was written and deleted again. */
    private static long logEnd(Path log) {
        return Stream.of(log.toFile().list())
                .filter(name -> name.endsWith(".log"))
                .mapToLong(name -> Long.parseLong(name.substring(0, name.indexOf('.')))
                        + log.resolve(name).toFile().length())
                .max()
                .orElseThrow();
    }

    private static String noise() {
        byte[] bytes = new byte[BODY_BYTES];
        new Random(1).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static String body(int number) {
        return ("%0" + DIGITS + "d").formatted(number) + NOISE.substring(number, number + BODY_BYTES - DIGITS);
    }

    private static int numberOf(String body) {
        int number = Integer.parseInt(body, 0, DIGITS, 10);
        return body.equals(body(number)) ? number : CORRUPT;
    }

    private static List<Integer> numbers(Stream<MessageView> messages) {
        return messages.map(message -> numberOf(message.bodyAsString())).toList();
    }

    @AfterAll
    static void stop() throws Exception {
        try (TieredSite servers = tiered) {
            READERS.values().forEach(reader -> CLOSING.add(reader.consumer()));
            CLOSING.await();
        }
    }
}
