package io.raftmq.broker.system.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Filter;
import io.raftmq.client.GroupCopy;
import io.raftmq.client.GroupDescription.Progress;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.IdempotentOptions;
import io.raftmq.client.Message;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SendResult;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.CopyGroupRequest;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Mistaken input to the admin API, the command line and the client does what was meant, or is refused. */
@Tag("cluster")
@Timeout(180)
class OperatorMistakesTest {

    private static final Duration MINUTE = Duration.ofMinutes(1);

    private static SingleNode node;
    private static RaftMqClient client;
    private static Admin admin;

    /** Topic {@code orders} has ten messages in one partition, of which every fifth has the tag {@code paid}. */
    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        node = SingleNode.start(Nodes.config(1, dir, Map.of()));
        client = RaftMqClient.connect(address());
        admin = client.admin();
        admin.createTopic("orders", 1, TopicSettings.defaults());
        admin.createTopic("other", 1, TopicSettings.defaults());
        for (int i = 0; i < 10; i++) {
            client.producer()
                    .send(Message.builder("orders")
                            .tag(i % 5 == 0 ? "paid" : "open")
                            .build());
        }
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        node.close();
    }

    private static String address() {
        return "127.0.0.1:" + node.node.clientPort();
    }

    private static SimpleConsumerOptions simple(String group, String topic, String filter) {
        return SimpleConsumerOptions.builder(group)
                .subscribe(topic, filter)
                .startFrom(StartFrom.earliest())
                .build();
    }

    /** Leaves a stopped group that has consumed so many more orders. */
    private static void consume(String group, int count) {
        try (SimpleConsumer consumer = client.simpleConsumer(simple(group, "orders", "*"))) {
            for (int i = 0; i < count; i++) {
                consumer.ack(consumer.receive(1, MINUTE, MINUTE).get(0));
            }
        }
    }

    private static Progress progress(String group) {
        return admin.groupProgress(group, "orders").get(0);
    }

    private static void refused(FailureCode code, String says, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(says)
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    /** Both output streams of a command. */
    private static String cli(int exit, String words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int code = RaftMqCli.run(out, out, ("-b " + address() + " " + words).split(" "));
        String text = out.toString(StandardCharsets.UTF_8);
        assertThat(code).as(text).isEqualTo(exit);
        return text;
    }

    @Test
    void aCopyNeverOverwritesAStoppedGroup() {
        consume("audit", 8);
        consume("billing", 1);
        try (PullConsumer puller = client.pullConsumer(
                PullConsumerOptions.builder().group("puller").build())) {
            puller.commit(Map.of(new TopicPartition("orders", 0), 1L));
        }
        for (String target : List.of("billing", "puller")) {
            refused(FailureCode.GROUP_EXISTS, target, () -> admin.cloneGroup("audit", target));
            refused(FailureCode.GROUP_EXISTS, target, () -> admin.forkGroup("audit", target, Instant.now()));
            assertThat(progress(target).lag()).isEqualTo(9);
        }
    }

    @Test
    void aRepeatCompletesAnInterruptedCloneAndKeepsWhatWasCopied() throws Exception {
        consume("source", 3);
        admin.alterGroup("source", GroupSettings.unchanged().withMaxAttempts(3));
        CopyGroupRequest firstStep = CopyGroupRequest.newBuilder()
                .setSource("source")
                .setTarget("twin")
                .build();
        assertThat(node.ask(ApiKey.COPY_GROUP, firstStep).failed()).isFalse();

        assertThat(admin.cloneGroup("source", "twin"))
                .extracting(GroupCopy::offset)
                .containsExactly(3L);
        consume("source", 2);
        assertThat(admin.cloneGroup("source", "twin"))
                .extracting(GroupCopy::offset)
                .containsExactly(3L);
        assertThat(progress("twin").offset()).isEqualTo(3);
        assertThat(admin.describeGroup("twin").orElseThrow().settings().maxAttempts())
                .isEqualTo(3);
    }

    @Test
    void aRefusedForkLeavesNoGroup() {
        consume("young", 1);
        String time = "2020-01-31T12:00:00Z";
        refused(FailureCode.OFFSET_OUT_OF_RANGE, time, () -> admin.forkGroup("young", "fork", Instant.parse(time)));
        assertThat(admin.listGroups()).doesNotContain("fork");
    }

    @Test
    void resetsArePreviewedAndMistakenOnesRefused() {
        consume("moved", 6);
        String reset = "group reset-offset moved --topic orders ";
        for (String time : List.of("1798606296638", "1798606296", "20260131")) {
            assertThat(cli(1, reset + "--partition 0 --to " + time)).contains("looks like a time");
        }
        assertThat(cli(2, reset + "--to 1798606296")).contains("@1798606296").doesNotContain("--partition");
        assertThat(cli(1, reset + "--to " + Instant.now().plus(Duration.ofHours(2))))
                .contains("in the future");
        assertThat(cli(1, "group skip moved --topic other")).contains("does not subscribe");
        assertThat(cli(0, "group skip moved --topic orders --dry-run --json"))
                .contains("\"offset\":10,\"lag\":0,\"oldOffset\":6,\"oldLag\":4,\"dryRun\":true");
        assertThat(cli(0, reset + "--partition 0 --to 17 --dry-run"))
                .contains("the nearest is 10", "nothing was changed");
        assertThat(cli(0, reset + "--partition 0 --to earliest --dry-run")).containsPattern("orders +0 +0 +10 +6 +4");
        assertThat(progress("moved").offset()).isEqualTo(6);

        assertThat(cli(0, reset + "--partition 0 --to 2")).containsPattern("orders +0 +2 +8 +6 +4");
        assertThat(progress("moved").offset()).isEqualTo(2);
        assertThat(cli(2, "topic alter orders --retention-bytes 10")).contains("10GiB");
    }

    @ParameterizedTest
    @EnumSource(PushMode.class)
    void describeCountsWhatTheFilterDropped(PushMode mode) throws Exception {
        String group = "filter-" + mode;
        PushConsumerOptions.Builder options = PushConsumerOptions.builder(group)
                .subscribe("orders", "paid || a,b")
                .startFrom(StartFrom.earliest());
        AtomicInteger seen = new AtomicInteger();
        try (PushConsumer consumer = client.pushConsumer(
                (mode == PushMode.BROADCAST ? options.broadcast("one") : options.mode(mode)).build(), message -> {
                    seen.incrementAndGet();
                    return ConsumeResult.SUCCESS;
                })) {
            consumer.start();
            Nodes.await("all is read", () -> seen.get() == 2 && progress(group).filtered() >= 8);
        }
        assertThat(cli(0, "group describe " + group)).contains("dropped by the filter 8\n", "warning:", "a || b");
    }

    @Test
    void aFilterThatWouldDropOrPassEverythingIsRefused() {
        consume("dying", 1);
        for (SimpleConsumerOptions options :
                List.of(simple("bad", "orders", "region = 'eu'"), simple("bad", "%DLQ%dying", "paid"))) {
            refused(FailureCode.BAD_FILTER, "filter", () -> {
                try (SimpleConsumer consumer = client.simpleConsumer(options)) {
                    consumer.receive(1, MINUTE, Duration.ZERO);
                }
            });
        }
        try (PullConsumer consumer = client.pullConsumer(
                PullConsumerOptions.builder().filter(new Filter("a = 1")).build())) {
            consumer.assignTopic("orders");
            refused(FailureCode.BAD_FILTER, "sql:", () -> consumer.poll(MINUTE));
        }
    }

    @Test
    void aConditionFindsStoredPropertiesOfAnyName() {
        for (String name : List.of("tenant-id", "größe", "地区", "地址", "😀")) {
            client.producer().send(Message.builder("other").property(name, "x").build());
            Filter filter = Filter.sql('"' + name + "\" = 'x'");
            assertThat(admin.find(MessageQuery.byTime("other", null, null).passing(filter)))
                    .as(name)
                    .hasSize(1);
        }
    }

    @Test
    void membersAgreeOnOrderlyUnlessTheRevisionRises() {
        PushConsumerOptions.Builder options =
                PushConsumerOptions.builder("ledger").subscribe("orders");
        try (PushConsumer first = client.pushConsumer(options.orderly(true).build(), message -> ConsumeResult.SUCCESS);
                PushConsumer second =
                        client.pushConsumer(options.orderly(false).build(), message -> ConsumeResult.SUCCESS);
                PushConsumer newer =
                        client.pushConsumer(options.revision(1).build(), message -> ConsumeResult.SUCCESS)) {
            first.start();
            refused(FailureCode.SUBSCRIPTION_CONFLICT, "orderly", second::start);
            newer.start();
        }
    }

    @Test
    void anyClientIdCanConsume() {
        for (String id : List.of("Zürich", "x".repeat(255))) {
            try (RaftMqClient named = RaftMqClient.connect(
                            ClientOptions.builder(address()).clientId(id).build());
                    SimpleConsumer consumer = named.simpleConsumer(simple("named", "orders", "*"))) {
                assertThat(consumer.receive(1, MINUTE, MINUTE)).hasSize(1);
            }
        }
    }

    @Test
    void emptyAndLongKeysAreProcessedOnce() {
        List<MessageView> processed = new ArrayList<>();
        var listener = client.claims().idempotent(IdempotentOptions.byKey("once"), (message, token) -> {
            processed.add(message);
            return ConsumeResult.SUCCESS;
        });
        for (String key : List.of("", "", "k".repeat(2_000), "k".repeat(2_000), "k".repeat(2_001))) {
            var id = client.producer()
                    .send(Message.builder("other").key(key).build())
                    .messageId();
            assertThat(listener.onMessage(admin.message(id).orElseThrow())).isEqualTo(ConsumeResult.SUCCESS);
        }
        assertThat(processed)
                .extracting(message -> message.keys().get(0).length())
                .containsExactly(0, 0, 2_000, 2_001);
    }

    @Test
    void aSelectorThatThrowsFailsOnlyItsMessage() {
        ProducerOptions options = ProducerOptions.builder()
                .partitionSelector((message, partitions) -> Integer.parseInt(message.tag()))
                .build();
        try (Producer producer = client.producer(options)) {
            List<SendResult> results = producer.sendEach(List.of("0", "x", "0").stream()
                    .map(tag -> Message.builder("other").tag(tag).build())
                    .toList());
            assertThat(results).extracting(result -> result.receipt() != null).containsExactly(true, false, true);
            assertThat(results.get(1).failure()).hasRootCauseInstanceOf(NumberFormatException.class);
        }
    }

    @Test
    void controlCharactersReachTheTerminalOnlyAsARawBody() {
        String text = "a\033[2K\u009b\nforged";
        consumeOneAsDeadLetter(
                Message.builder("terminal")
                        .tag(text)
                        .key(text)
                        .property(text, text)
                        .body("b\033[2K")
                        .build(),
                text);
        String place = " terminal --partition 0 --offset 0";
        for (String words : List.of(
                "message query terminal",
                "message get" + place,
                "message trace" + place,
                "dlq list viewer",
                "dlq list viewer --json")) {
            assertThat(cli(0, words)).as(words).contains("\\nforged").doesNotContain("\033", "\u009b", "\nforged");
        }
        assertThat(cli(2, "message get " + text)).doesNotContain("\033", "\nforged");
        assertThat(cli(0, "message get --body" + place)).isEqualTo("b\033[2K");
    }

    private static void consumeOneAsDeadLetter(Message message, String note) {
        admin.createTopic(message.topic(), 1, TopicSettings.defaults());
        client.producer().send(message);
        try (SimpleConsumer consumer = client.simpleConsumer(simple("viewer", message.topic(), "*"))) {
            consumer.reject(consumer.receive(1, MINUTE, MINUTE).get(0), note);
        }
    }
}
