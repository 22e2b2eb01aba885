package io.raftmq.broker.system.tier;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.BackupTool;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DeadLetterPage;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ids.MessageIds;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.store.GroupId;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A damaged object costs only its own messages. The topic has three objects of three messages each, and one local message. */
@Tag("cluster")
final class TierDamageTest {
    private static final int COUNT = 10;
    private static final int QUERY_MESSAGE = 12;
    private static TierCluster tier;

    private BackupTool tool;
    private GroupId id;
    private Path middle;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        tier = TierCluster.start(
                dir,
                1,
                Map.of(
                        "tier.chunk.age",
                        "1h",
                        "tier.delete.delay",
                        "0s",
                        "rocketmq.namesrv.port",
                        "0",
                        "rocketmq.broker.port",
                        "0"));
    }

    @AfterAll
    static void stop() {
        tier.close();
    }

    @BeforeEach
    void archive(@TempDir Path dir) throws Exception {
        tool = new BackupTool(tier.nodes().get(0), dir);
        id = new GroupId(
                tier.createTopic("orders", 1, TopicSettings.defaults().withLocalRetention(Duration.ofHours(6))), 0);
        for (int first = 0; first < COUNT - 1; first += 3) {
            IntStream.range(first, first + 3).forEach(this::send);
            upload();
        }
        tool.run(0, "topic alter orders --local-retention 1ms");
        tier.awaitArchived("orders");
        tool.run(0, "topic alter orders --local-retention 6h");
        send(COUNT - 1);
        assertThat(tier.objects("orders")).hasSize(3);
        middle = tier.objects("orders").get(1);
    }

    @AfterEach
    void deleteTopics() {
        tier.restoreStore();
        tool.calls()
                .metadata()
                .getTopicsList()
                .forEach(topic -> tool.client.admin().deleteTopic(topic.getName()));
        tool.close();
    }

    @Test
    void errorsNameTheOffsetsAndSearchesGoOn() throws Exception {
        Files.delete(middle);
        String offsets = "offsets 3 to 5 of orders/0";
        assertThatThrownBy(() -> read("orders", 4)).hasMessageContaining(offsets);
        Nodes.await("doctor names them", () -> findings().contains(offsets));
        assertThat(tool.run(1, "node scrub")).contains(offsets);
        for (String criterion : List.of("--body order", "--key customer", "--filter paid")) {
            assertThat(tool.run(4, "message search orders --json " + criterion))
                    .contains(offsets, body(2), body(6), body(9));
        }

        tool.run(0, "topic trim orders --partition 0 --before 6 --yes");
        Nodes.await("the finding ends with its messages", () -> !findings().contains(offsets));
    }

    @Test
    void queriesReturnTheOtherMessagesAndReportTheDamage() throws Exception {
        Files.delete(middle);
        String offsets = "offsets 3 to 5 of orders/0";
        for (MessageQuery query :
                List.of(MessageQuery.byKey("orders", "customer"), MessageQuery.byTime("orders", null, null))) {
            List<Long> found = new ArrayList<>();
            assertThatThrownBy(() -> tool.client.admin().find(query).forEach(message -> found.add(message.offset())))
                    .hasMessageContaining(offsets);
            assertThat(found).containsExactly(0L, 1L, 2L, 6L, 7L, 8L, 9L);
        }
        assertThat(tool.run(1, "message query orders --key customer --limit 4")).contains(offsets, "only-6");
        assertThat(tool.run(1, "message trace orders --key customer --json")).contains(offsets, "-0-9\"");
        assertThat(http("GET /topics/orders/messages?key=customer&limit=4"))
                .startsWith("200")
                .contains(offsets, body(6));
    }

    @Test
    void aClassicQueryFailsOnlyIfEveryMatchIsDamaged() throws Exception {
        Files.delete(middle);
        RemotingRequests requests = new RemotingRequests("orders", "shop", "shop@1", id.topicUid());
        try (RemotingProbe client =
                new RemotingProbe(rocketMqOf(tier.nodes().get(0)).brokerAddress(), null)) {
            assertThat(client.ask(requests.of(QUERY_MESSAGE, "key", "customer")).body())
                    .asString(StandardCharsets.ISO_8859_1)
                    .contains(body(0), body(2), body(6), body(9));
            assertThat(client.ask(requests.of(QUERY_MESSAGE, "key", "only-4")).remark())
                    .contains("offsets 3 to 5");
        }
    }

    @Test
    void aBackupKeepsEverythingElseAndItsRestoreCanGiveUpTheRest() throws Exception {
        Files.delete(middle);
        assertThat(tool.run(1, "--timeout 3s backup create STORE")).contains("offsets 3 to 5");
        assertThat(tool.run(1, "restore STORE --topic orders --as copy --yes")).contains("--allow-incomplete");
        tool.run(0, "restore STORE --topic orders --as copy --allow-incomplete --yes");
        assertThat(unreadable("copy")).containsExactly(3, 4, 5);

        assertThat(tool.run(0, "node scrub --accept-loss"))
                .contains("GIVEN UP", "3 to 5 of orders/0", "3 to 5 of copy/0");
        assertConsumed("copy", 0, 1, 2, 6, 7, 8, 9);
        tool.run(0, "backup create STORE");
    }

    @Test
    void aFullBackupKeepsTheLastCopyOfALostObject() throws Exception {
        tool.run(0, "backup create STORE");
        Files.delete(middle);
        tool.run(0, "--timeout 3s backup create STORE --full");
        tool.run(0, "backup prune STORE --keep 1 --yes");
        tool.run(0, "restore STORE --topic orders --as copy --yes");
        assertThat(unreadable("copy")).isEmpty();
    }

    @Test
    void aBackupDuringAnOutageKeepsTheLocalMessages() {
        tier.failStore();
        assertThat(tool.run(1, "--timeout 3s backup create STORE")).contains("offsets 0 to 8", "the store is down");
        tier.restoreStore();
        tool.run(0, "restore STORE --topic orders --as copy --allow-incomplete --yes");
        assertThat(read("copy", 9)).isEqualTo(body(9));
    }

    @Test
    void aFlippedBitCostsOneEntry() throws Exception {
        byte[] content = Files.readAllBytes(middle);
        content[new String(content, StandardCharsets.ISO_8859_1).indexOf(body(4))] ^= 1;
        Files.write(middle, content);
        assertThat(unreadable("orders")).containsExactly(4);

        assertThat(tool.run(0, "node scrub --accept-loss")).contains("GIVEN UP", "offset 4 of orders/0");
        tool.run(0, "node scrub");
        assertThat(List.of(send(3), send(4), send(5))).as("duplicates").containsExactly(true, false, true);
        tool.run(0, "backup create STORE");
        tool.run(0, "restore STORE --topic orders --as copy --yes");
        assertConsumed("copy", 0, 1, 2, 3, 5, 6, 7, 8, 9, 4);
    }

    @Test
    void aRefusedObjectIsDamageButNeverGivenUp() throws Exception {
        byte[] content = Files.readAllBytes(middle);
        Files.delete(middle);
        Files.createFile(Files.createDirectory(middle).resolve("unreadable"));
        assertThat(tool.run(1, "node scrub --accept-loss"))
                .contains("offsets 3 to 5", "refuses")
                .doesNotContain("GIVEN UP");
        assertThat(unreadable("orders")).containsExactly(3, 4, 5);
        assertThat(tier.nodes().get(0).view().tier().lastFailure()).isEmpty();
        assertThat(tool.run(1, "backup create STORE")).contains("offsets 3 to 5");

        Files.delete(middle.resolve("unreadable"));
        Files.delete(middle);
        Files.write(middle, content);
        tier.failStore();
        assertThat(tool.run(1, "node scrub --accept-loss")).doesNotContain("GIVEN UP");
        tier.restoreStore();
        tier.evictCaches();
        assertThat(unreadable("orders")).isEmpty();
    }

    @Test
    void anExportHasTheOtherDeadLetters() throws Exception {
        try (SimpleConsumer consumer = consumer("failing", "orders")) {
            receive(consumer, COUNT).forEach(message -> consumer.reject(message, "invalid"));
        }
        Files.delete(middle);
        tier.evictCaches();
        assertThat(tool.run(1, "dlq export failing"))
                .contains("\"k0\"", "\"k6\"", "\"k9\"", "offset 4 of orders/0", "3 dead letters")
                .doesNotContain("\"message\":null");
        assertThat(tool.run(0, "dlq list failing").lines())
                .filteredOn(line -> line.contains("invalid"))
                .hasSize(COUNT);

        assertThat(tool.run(1, "dlq export failing --key customer")).contains("\"k0\"", "\"k9\"", "3 dead letters");
        assertThat(tool.run(1, "dlq list failing --key only-7"))
                .contains("only-7", "3 dead letters")
                .doesNotContain("only-6");
        assertThat(http("GET /groups/failing/dead-letters?tag=paid")).containsPattern("unreadable\\W+3");
        assertThat(tool.run(1, "dlq delete failing --key customer --yes"))
                .contains("7 dead letters", "offset 3 of orders/0");
        assertThat(tool.client.admin().countDeadLetters("failing", DeadLetterFilter.all()))
                .isEqualTo(3);
    }

    @Test
    void aClassicDeadLetterIsRegisteredThoughItsOriginalOrAnEarlierLetterIsUnreadable() throws Exception {
        tool.run(0, "topic create %DEAD%classic --partitions 1");
        try (ClassicMember member = new ClassicMember(tier.nodes().get(0), "one", "classic", "orders")) {
            member.join();
            Nodes.await(
                    "the group",
                    () -> tool.client
                            .admin()
                            .describeGroup("classic")
                            .filter(group -> group.subscriptions().containsKey("orders"))
                            .isPresent());
            deadLetter(3, 1);
            Files.delete(middle);
            tier.evictCaches();
            deadLetter(5, 2);
            tool.run(0, "topic trim orders --partition 0 --before 4 --yes");
            deadLetter(3, 3);
        }
    }

    /** Stores a classic consumer's copy of a message, and waits until its group has that many letters. */
    private void deadLetter(int offset, int letters) throws Exception {
        try (Producer producer = tool.client.producer()) {
            producer.send(Message.builder("%DEAD%classic")
                    .uniqueId(MessageIds.ofPlace(id.topicUid(), 0, offset))
                    .property("RETRY_TOPIC", "orders")
                    .body(body(offset))
                    .build());
        }
        Nodes.await("letter " + letters, () -> {
            DeadLetterPage page = tool.client.admin().deadLetters("classic", DeadLetterFilter.all(), null, COUNT);
            return page.pending() == 0 && page.letters().size() == letters;
        });
    }

    @Test
    void aStoreThatIsGoneCanBeLeft(@TempDir Path backups) throws Exception {
        upload(); // the last message is both local and archived
        try (SimpleConsumer consumer = consumer("leaving", "orders")) {
            consumer.reject(receive(consumer, 1).get(0), "invalid");
        }
        tool.run(0, "topic alter orders --local-retention off");
        tier.cluster().restartWith(1, Map.of("tier.store", ""));
        try {
            tool.run(0, "topic trim orders --partition 0 --before 9 --yes");
            assertThat(tool.run(1, "--timeout 3s backup create " + backups)).contains("dead letters");
            Nodes.await("the warning", () -> findings().contains("tier.store is not set"));

            tool.run(0, "dlq delete leaving --all --yes");
            Nodes.await(
                    "the chunks are dropped",
                    () -> tier.onLeader(id, machine -> machine.archive().liveCount() == 1));
            Nodes.await("no warning", () -> findings().isEmpty());
            tool.run(0, "backup create STORE");
            tool.run(0, "restore STORE --topic orders --as copy --yes");
            assertThat(read("copy", 9)).isEqualTo(body(9));
        } finally {
            tier.cluster()
                    .restartWith(1, Map.of("tier.store", tier.storeDirectory().toString()));
        }
    }

    private static String http(String request) throws Exception {
        return new RestClient(tier.nodes().get(0).httpPort())
                .call(null, request, "")
                .toString();
    }

    private static String body(int number) {
        return "order-" + number;
    }

    /** Returns whether it was a duplicate. */
    private boolean send(int number) {
        try (Producer producer = tool.client.producer()) {
            return producer.send(Message.builder("orders")
                            .key("customer")
                            .key("only-" + number)
                            .tag("paid")
                            .dedupeKey("k" + number)
                            .body(body(number))
                            .build())
                    .duplicate();
        }
    }

    private void upload() throws Exception {
        long through = tier.onLeader(
                id, machine -> machine.messages().floor(machine.endOffset() - 1).raftIndex());
        Nodes.await("the upload", () -> {
            tier.nodes().get(0).view().tier().uploadNow(id, through);
            return tier.onLeader(id, machine -> !machine.archive().hasUnarchived());
        });
    }

    private String read(String topic, int offset) {
        return tool.client
                .admin()
                .message(new TopicPartition(topic, 0), offset)
                .orElseThrow()
                .bodyAsString();
    }

    private List<Integer> unreadable(String topic) {
        List<Integer> offsets = new ArrayList<>();
        for (int offset = 0; offset < COUNT; offset++) {
            try {
                assertThat(read(topic, offset)).isEqualTo(body(offset));
            } catch (RaftMqException e) {
                assertThat(e.code()).isEqualTo(FailureCode.DAMAGED_DATA);
                offsets.add(offset);
            }
        }
        return offsets;
    }

    /** What the node reports to doctor. */
    private String findings() {
        NodeReport report = tool.calls().reports().get(0);
        return report.getTierFailure() + String.join("", report.getTierDamagedObjectsList());
    }

    private void assertConsumed(String topic, Integer... numbers) throws Exception {
        try (SimpleConsumer consumer = consumer("reader-" + id.topicUid(), topic)) {
            assertThat(receive(consumer, numbers.length))
                    .map(MessageView::bodyAsString)
                    .isEqualTo(Stream.of(numbers).map(TierDamageTest::body).toList());
        }
    }

    private SimpleConsumer consumer(String group, String topic) {
        return tool.client.simpleConsumer(SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
    }

    private static List<MessageView> receive(SimpleConsumer consumer, int count) throws Exception {
        List<MessageView> received = new ArrayList<>();
        Nodes.await(count + " messages", () -> {
            received.addAll(consumer.receive(count - received.size(), Duration.ofMinutes(5), Duration.ofSeconds(1)));
            return received.size() == count;
        });
        return received;
    }
}
