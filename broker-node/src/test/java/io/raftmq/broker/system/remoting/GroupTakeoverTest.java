package io.raftmq.broker.system.remoting;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ids.OffsetId;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Groups that change between classic and native consumers, on three nodes. Each test has a topic and a group of one name. */
@Tag("cluster")
class GroupTakeoverTest {
    private static final Pattern BODY = Pattern.compile("body-[0-9]");
    private static final Duration LONG = Duration.ofHours(1);

    private static TestCluster cluster;
    private static RaftMqClient client;

    private final Set<String> received = ConcurrentHashMap.newKeySet();
    private final AtomicInteger deliveries = new AtomicInteger();
    private String name;
    private long uid;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir, 3, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "retention.check", "200ms"));
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** Five messages, of which several usually share a batch. */
    private void fill(String topic) throws Exception {
        fill(topic, 5);
    }

    private void fill(String topic, int count) throws Exception {
        name = topic;
        uid = cluster.createTopic(topic, 1);
        cluster.awaitPreferredLeader(uid);
        try (Producer producer = client.producer()) {
            IntStream.range(0, count)
                    .mapToObj(i -> producer.sendAsync(Message.builder(topic)
                            .tag("a")
                            .body(("body-" + i).getBytes(ISO_8859_1))
                            .build()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
    }

    private ClassicMember classic() throws Exception {
        ClassicMember member = new ClassicMember(cluster.node(1), name, name, name);
        succeed(
                member,
                34,
                Map.of(),
                "{'clientID':'%1$s','consumerDataSet':[{'groupName':'%1$s','subscriptionDataSet':[{'topic':'%1$s'},{'topic':'%%RETRY%%%1$s'}]}]}"
                        .formatted(name));
        Nodes.await(
                "the group is classic",
                () -> client.admin()
                        .describeGroup(name)
                        .filter(group -> group.classic() && !group.members().isEmpty())
                        .isPresent());
        return member;
    }

    private static Command succeed(ClassicMember member, int code, Map<String, String> fields, String json)
            throws Exception {
        Command[] response = new Command[1];
        Nodes.await("request " + code + " succeeds", () -> {
            response[0] = member.ask(code, fields, json);
            return response[0].code() == 0;
        });
        return response[0];
    }

    private void sendBack(ClassicMember member, long offset, int level) throws Exception {
        succeed(
                member,
                36,
                Map.of(
                        "group",
                        name,
                        "offset",
                        "" + OffsetId.of(uid, 0, offset, false).pack(),
                        "delayLevel",
                        "" + level),
                "");
    }

    /** Pulls from offset 0, or from where it is sent, until it has that body. */
    private static List<String> pullUntil(ClassicMember member, String topic, String last) throws Exception {
        List<String> bodies = new ArrayList<>();
        long[] next = {0};
        Nodes.await(last + " is pulled from " + topic, () -> {
            Command response = member.ask(
                    11,
                    Map.of(
                            "topic",
                            topic,
                            "queueOffset",
                            "" + next[0],
                            "maxMsgNums",
                            "32",
                            "sysFlag",
                            "4",
                            "subscription",
                            "*"),
                    "");
            next[0] = response.number("nextBeginOffset", next[0]);
            BODY.matcher(new String(response.body(), ISO_8859_1))
                    .results()
                    .map(MatchResult::group)
                    .forEach(bodies::add);
            return bodies.contains(last);
        });
        return bodies;
    }

    private PushConsumer push(PushMode mode) {
        return push(PushConsumerOptions.builder(name).mode(mode).subscribe(name, "a"));
    }

    private PushConsumer push(PushConsumerOptions.Builder options) {
        PushConsumer consumer = client.pushConsumer(options.build(), message -> {
            deliveries.incrementAndGet();
            received.add(new String(message.body(), ISO_8859_1));
            return ConsumeResult.SUCCESS;
        });
        consumer.start();
        return consumer;
    }

    /** Leaves message 1 waiting for a retry, 2 as a dead letter, and 4 leased. */
    private void consumeWithLeases() throws Exception {
        try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder(name)
                .subscribe(name)
                .startFrom(StartFrom.earliest())
                .build())) {
            Map<Long, MessageView> got = new HashMap<>();
            Nodes.await("all are leased", () -> {
                consumer.receive(5, LONG, Duration.ofSeconds(1)).forEach(message -> got.put(message.offset(), message));
                return got.size() == 5;
            });
            consumer.ack(List.of(got.get(0L), got.get(3L)));
            consumer.retry(got.get(1L), LONG);
            consumer.reject(got.get(2L), "bad");
        }
        Nodes.await(
                "it has left",
                () -> client.admin().describeGroup(name).orElseThrow().members().isEmpty());
    }

    private List<DeadLetter> deadLetters() {
        return client.admin()
                .deadLetters(name, DeadLetterFilter.all(), null, 10)
                .letters();
    }

    private void expire(String topic) throws Exception {
        client.admin().alterTopic(topic, 0, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
        awaitTrim(topic, 4);
    }

    private static void awaitTrim(String topic, long offset) throws Exception {
        Nodes.await(
                topic + " is trimmed",
                () -> client.admin()
                        .message(new TopicPartition(topic, 0), offset)
                        .isEmpty());
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARED", "QUEUE_BOUND"})
    void aPushConsumerWaitsForTheClassicMembersAndContinuesTheirWork(PushMode mode) throws Exception {
        fill("after-classic-" + mode);
        try (ClassicMember member = classic()) {
            sendBack(member, 0, 1);
            sendBack(member, 1, -1);
            succeed(member, 15, Map.of("commitOffset", "3"), "");
            try (PushConsumer unused = push(mode)) {
                assertThat(client.admin().describeGroup(name).orElseThrow().classic())
                        .isTrue();
                member.close();
                Nodes.await(
                        "the rest and the retry arrive",
                        () -> received.containsAll(List.of("body-0", "body-3", "body-4")));
                Nodes.await("the dead letter is listed", () -> deadLetters().size() == 1);
            }
        }
        assertThat(received).hasSize(3);
        assertThat(client.admin().groupLedger(name).isBalanced()).isTrue();
        Nodes.await(
                "the dead letter is counted once",
                () -> client.admin().groupLedger(name).counts().of(GroupLedger.Part.DEAD_LETTERED) == 1);
    }

    /** Each retry moves the consumer back, and it then repeats what it has not committed. */
    @Test
    void aQueueBoundConsumerIsNotMovedBackForEachRetryOfASeries() throws Exception {
        int retries = 30;
        fill("series", retries + 1);
        try (ClassicMember member = classic()) {
            for (int offset = 0; offset < retries; offset++) {
                sendBack(member, offset, 2);
                Thread.sleep(20);
            }
            succeed(member, 15, Map.of("commitOffset", "" + retries), "");
        }
        try (PushConsumer unused = push(PushMode.QUEUE_BOUND)) {
            Nodes.await("all messages arrive", () -> received.size() == retries + 1);
        }
        if (Simulation.isActive()) { // on real time the retries can be any time apart
            assertThat(deliveries).hasValueLessThanOrEqualTo(3 * retries);
        }
    }

    @Test
    void aQueueBoundConsumerSkipsWhatWasAckedInsideABatch() throws Exception {
        name = "acked-inside";
        cluster.awaitPreferredLeader(cluster.createTopic(name, 1));
        int count = 200;
        try (Producer producer = client.producer()) {
            IntStream.range(0, count)
                    .mapToObj(i -> producer.sendAsync(
                            Message.builder(name).tag("a").body("body-" + i).build()))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        try (SimpleConsumer shared = client.simpleConsumer(SimpleConsumerOptions.builder(name)
                .subscribe(name)
                .startFrom(StartFrom.earliest())
                .build())) {
            List<MessageView> leased = new ArrayList<>();
            Nodes.await(
                    "all are leased",
                    () -> leased.addAll(shared.receive(count, LONG, Duration.ofSeconds(1))) && leased.size() == count);
            shared.ack(
                    leased.stream().filter(message -> message.offset() % 4 == 1).toList());
        }
        List<String> unacked = IntStream.range(0, count)
                .filter(i -> i % 4 != 1)
                .mapToObj(i -> "body-" + i)
                .toList();
        // With little room, its fetches run ahead of its position.
        try (PushConsumer unused = push(PushConsumerOptions.builder(name)
                .mode(PushMode.QUEUE_BOUND)
                .subscribe(name)
                .maxPendingMessages(1))) {
            Nodes.await("the others arrive", () -> received.containsAll(unacked));
        }
        assertThat(received).containsExactlyInAnyOrderElementsOf(unacked);
    }

    @Test
    void aClassicConsumerGetsWhatWasNotAckedAndTheLongestNameWorks() throws Exception {
        fill("n".repeat(127));
        consumeWithLeases();
        try (ClassicMember member = classic()) {
            assertThat(pullUntil(member, name, "body-4")).containsExactly("body-1", "body-4");
            assertThat(pullUntil(member, "%DLQ%" + name, "body-2")).containsOnly("body-2");
        }
        assertThat(deadLetters()).hasSize(1);
        try (SimpleConsumer reader = client.simpleConsumer(SimpleConsumerOptions.builder("reader")
                .subscribe("%DLQ%" + name)
                .build())) {
            Nodes.await(
                    "a native reader gets it too",
                    () -> !reader.receive(1, LONG, Duration.ofSeconds(1)).isEmpty());
        }
    }

    @Test
    void retriesAndDeadLettersOutliveTheirOriginalsThereAndBack() throws Exception {
        fill("expired");
        consumeWithLeases();
        expire(name);
        try (ClassicMember member = classic()) {
            assertThat(succeed(member, 14, Map.of(), "").number("offset")).isEqualTo(5);
            assertThat(pullUntil(member, "%RETRY%" + name, "body-4")).containsOnly("body-1", "body-4");
            Nodes.await("only the rejected one is dead", () -> deadLetters().size() == 1);
            assertThat(client.admin().groupLedger(name).counts(name).of(GroupLedger.Part.DEAD_LETTERED))
                    .isEqualTo(1);
        }
        try (PushConsumer unused = push(PushMode.SHARED)) {
            Nodes.await("the retries arrive", () -> received.equals(Set.of("body-1", "body-4")));
            client.admin().resendDeadLetters(name, DeadLetterFilter.all());
            Nodes.await("the dead letter arrives", () -> received.contains("body-2"));
        }
        client.admin().alterGroup(name, GroupSettings.unchanged().withDeadLetterRetention(Duration.ofSeconds(1)));
        awaitTrim("%DEAD%" + name, 0);
    }

    @Test
    void aClassicReaderGetsTheDeadLettersOfASharedGroup() throws Exception {
        fill("never-classic");
        consumeWithLeases();
        try (ClassicMember reader = new ClassicMember(cluster.node(1), "a", "classic-reader", "%DLQ%" + name).join()) {
            assertThat(pullUntil(reader, "%DLQ%" + name, "body-2")).containsOnly("body-2");
        }
    }

    @Test
    void aToolReadsTheDeadLettersOfASharedGroupWithoutSubscribing() throws Exception {
        fill("inspected");
        consumeWithLeases();
        cluster.node(1).view().access().newest().get();
        try (ClassicMember tool = new ClassicMember(cluster.node(1), "tool", "tools", "%DLQ%" + name)) {
            assertThat(tool.ask(105, Map.of("topic", "%DLQ%nobody"), "").code()).isNotZero();
            succeed(tool, 105, Map.of(), "");
            assertThat(pullUntil(tool, "%DLQ%" + name, "body-2")).containsOnly("body-2");
        }
        Nodes.await(
                "the dead letter is counted once",
                () -> client.admin().groupLedger(name).counts().of(GroupLedger.Part.DEAD_LETTERED) == 1);
    }

    @Test
    void aNativeReaderGetsTheDeadLettersOfAClassicGroup() throws Exception {
        fill("always-classic");
        try (ClassicMember member = classic();
                SimpleConsumer reader = client.simpleConsumer(SimpleConsumerOptions.builder("native-reader")
                        .subscribe("%DLQ%" + name)
                        .build())) {
            sendBack(member, 1, -1);
            Nodes.await(
                    "the dead letter arrives",
                    () -> reader.receive(1, Duration.ofSeconds(5), Duration.ofSeconds(1)).stream()
                            .anyMatch(message -> message.bodyAsString().equals("body-1")));
        }
    }

    @Test
    void theRetryOfAForwardedMessageReturnsToTheTopicThatItWasReadFrom() throws Exception {
        fill("forwarded");
        try (Producer producer = client.producer();
                ClassicMember member = classic()) {
            producer.send(Message.builder(name)
                    .tag("a")
                    .uniqueId("K")
                    .property("RETRY_TOPIC", "elsewhere")
                    .body("body-5")
                    .build());
            sendBack(member, 5, 1);
            succeed(member, 15, Map.of("commitOffset", "6"), "");
        }
        try (PushConsumer unused = push(PushMode.SHARED)) {
            Nodes.await("the retry arrives", () -> received.contains("body-5"));
        }
    }

    @Test
    void aDeclaredGroupHasItsSettingsAndNoProtocol() throws Exception {
        try (ClassicMember tool = new ClassicMember(cluster.node(1), "tool", "declared", "none")) {
            succeed(
                    tool,
                    200,
                    Map.of(),
                    "{'groupName':'declared','consumeMessageOrderly':true,'retryMaxTimes':3,"
                            + "'groupRetryPolicy':{'type':'CUSTOMIZED','customizedRetryPolicy':{'next':[1000,2000]}}}");
            assertThat(new String(
                            succeed(tool, 352, Map.of("group", "declared"), "").body(), ISO_8859_1))
                    .contains("\"consumeMessageOrderly\":true", "\"retryMaxTimes\":3", "[1000,2000]");
        }
        assertThat(client.admin().describeGroup("declared").orElseThrow().classic())
                .isFalse();
    }
}
