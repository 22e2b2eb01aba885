package io.raftmq.broker.system.admin;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static io.raftmq.broker.NodeInternals.routerOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.Section;
import io.raftmq.broker.web.http.Route;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.CurrentMessage;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.DiskFullPolicy;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.scram.ClusterKey;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The console's pages and actions over HTTP, on one node that requires a login. */
@Tag("cluster")
class ConsoleTest {
    private static final String PASSWORD = "correct horse";
    private static final String MARKUP = "<img src=x onerror='alert(1)'>";
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static BrokerNode node;
    private static RaftMqClient client;
    private static Admin admin;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        Map<String, String> settings = GuardedGateway.settings(dir, List.of(GuardedGateway.KEY));
        settings.put("grpc.port", "0");
        node = Nodes.start(Nodes.config(1, dir.resolve("node"), settings));
        Nodes.await(
                "ready",
                () -> node.view().notReadyBecause().isEmpty()
                        && apiOf(node).image().featureLevel() >= 3);
        client = RaftMqClient.connect(ClientOptions.builder("127.0.0.1:" + node.clientPort())
                .credentials(ClusterKey.USER, GuardedGateway.KEY.toCharArray())
                .build());
        admin = client.admin();
        producer = client.producer();
        admin.createTopic("open", 1, TopicSettings.defaults());
        admin.createTopic("secret", 1, TopicSettings.defaults());
        for (User user : List.of(
                new User("boss", true, User.Grants.NONE),
                new User("watcher", false, User.Grants.NONE, false, true),
                new User("shop", false, new User.Grants(List.of("open"), List.of("open"), List.of())))) {
            admin.createUser(
                    user,
                    PASSWORD.toCharArray(),
                    RemotingProbe.secretOf(user.name()).toCharArray());
        }
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    @Test
    void aGroupIsBoundOnThePageOfItsParentTopic() throws Exception {
        act("topic-create", "topic", "chats", "partitions", 1, "lite", true);
        awaitPage("/topics/chats", "group-bind");
        act("group-bind", "group", "chatters", "lite-bind-topic", "chats", "lite-exclusive", true, "lite-quota", 7);

        assertThat(admin.liteSettings("chatters"))
                .contains(new LiteGroupSettings("chats", false, true, false, false, 7));

        try (SimpleConsumer consumer = client.simpleConsumer(
                SimpleConsumerOptions.builder("chatters").subscribe("chats").build())) {
            // It joins, which gives the group its page.
            assertThatThrownBy(() -> receive(consumer, 1)).hasMessageContaining("needs a lite consumer");
            awaitPage("/groups/chatters", "Exclusive subscriptions");
        }
        assertThat(act("group-bind", "group", "strays", "lite-bind-topic", "chast"))
                .contains("topic chast does not exist");
        admin.deleteGroup("strays");
        admin.deleteGroup("chatters");
        admin.deleteTopic("chats");
    }

    @Test
    void everySectionIsServedInBothLanguages() throws Exception {
        for (Section section : Section.values()) {
            assertThat(page(section.path))
                    .contains("<html lang=\"en\"", "data-nav=\"" + section + "\" aria-current=\"page\"");
            assertThat(send(as("boss", section.path).header("Accept-Language", "zh-CN,zh"))
                            .body())
                    .contains("<html lang=\"zh\"", "消费组");
        }
        awaitPage("/clients", "native");
        assertThat(page("/audit?audit-q=watcher")).contains("ALTER_USER").doesNotContain("CREATE_TOPIC");
        Matcher assets = Pattern.compile("\"(/assets/[^\"]+)\"").matcher(page("/nodes/1"));
        for (String asset : assets.results().map(found -> found.group(1)).toList()) {
            assertThat(send(as(null, asset)).statusCode()).as(asset).isEqualTo(200);
        }
    }

    @Test
    void theNodeIsNotReadyUntilItHasAllRoutes() throws Exception {
        routerOf(node).setComplete(false);
        try {
            assertThat(send(as(null, "/health/ready")).statusCode()).isEqualTo(503);
        } finally {
            routerOf(node).setComplete(true);
        }
    }

    @Test
    void loginLeadsBackToThePageAndErrorsAreExplained() throws Exception {
        assertThat(send(as(null, "/topics")).headers().firstValue("Location")).hasValue("/login?next=%2Ftopics");
        assertThat(send(as(null, "/login?next=%2Ftopics")).body())
                .contains("name=\"next\" value=\"/topics\"")
                .doesNotContain("<nav");
        assertThat(post(null, "/login", "user", "boss", "password", "wrong", "next", "/topics")
                        .headers()
                        .firstValue("Location"))
                .hasValue("/login?failed=true&next=%2Ftopics");
        HttpResponse<String> missing = send(as("boss", "/topics/nope"));
        assertThat(missing.statusCode()).isEqualTo(404);
        assertThat(missing.body()).contains("Not found", "there is no topic nope");
        HttpResponse<String> refresh = send(as("boss", "/topics/nope").header("X-Console", "1"));
        assertThat(refresh.statusCode()).isEqualTo(200);
        assertThat(refresh.headers().firstValue("X-Console")).hasValue("404");
        for (String bad : List.of("/topics?topics-page=x", "/topics?topics-sort=99", "/nodes/x", "/messages/x")) {
            assertThat(send(as("boss", bad)).statusCode()).as(bad).isEqualTo(400);
        }
    }

    @Test
    void usersSeeAndDoOnlyWhatTheyAreGranted() throws Exception {
        MessageId secret = producer.send(
                        Message.builder("secret").body("classified").build())
                .messageId();
        assertThat(send(as("watcher", "/topics/open")).body())
                .contains("id=\"restricted\"", "id=\"partitions\"")
                .doesNotContain("/actions/", "/messages");
        for (Route route : routerOf(node).routes()) {
            if (route.pattern().startsWith("/actions/") && route.method().equals("POST")) {
                assertThat(post("watcher", route.pattern()).statusCode())
                        .as(route.pattern())
                        .isEqualTo(403);
            }
        }
        for (String user : List.of("watcher", "shop")) {
            for (String path : List.of(
                    Links.message(secret),
                    Links.message(secret) + "/body",
                    "/messages?topic=secret",
                    "/users",
                    "/audit")) {
                assertThat(send(as(user, path)).body())
                        .as(user + " " + path)
                        .contains("notice bad")
                        .doesNotContain("classified");
            }
            assertThat(send(as(user, "/messages?id=" + secret)).body()).doesNotContain("classified");
        }
        assertThat(send(as("shop", "/")).headers().firstValue("Location")).hasValue("/messages");
        assertThat(send(as("shop", "/messages")).body()).contains("topic=open").doesNotContain("secret");
        assertThat(post("shop", "/actions/message-send", "topic", "open", "body", "x")
                        .statusCode())
                .isEqualTo(200);
        assertThat(post("shop", "/actions/message-send", "topic", "secret", "body", "x")
                        .statusCode())
                .isEqualTo(403);
        assertThat(post("shop", "/actions/topic-delete", "topic", "open", "confirm", "open")
                        .statusCode())
                .isEqualTo(403);
    }

    @Test
    void aTopicIsCreatedChangedAuditedAndDeleted() throws Exception {
        act("topic-create", "topic", "life", "partitions", 1, "replicas", 1, "retention", "7d", "flush", "ASYNC");
        assertThat(page("/topics/life"))
                .contains("7 days", "ASYNC", "No standby site")
                .containsPattern(">\\s*(DELETE|REFUSE)");
        assertThat(post("boss", "/actions/topic-alter", "topic", "life", "retention-bytes", "10")
                        .body())
                .contains("has no unit");
        act(
                "topic-alter",
                "topic",
                "life",
                "confirm",
                "life",
                "partitions",
                2,
                "retention-bytes",
                "1GiB",
                "max-message-bytes",
                "1MiB",
                "dedupe-window",
                "1h",
                "disk-full-policy",
                "REFUSE");
        assertThat(admin.describeTopic("life").orElseThrow().settings().diskFullPolicy())
                .isEqualTo(DiskFullPolicy.REFUSE);
        assertThat(admin.describeTopic("life").orElseThrow().settings().retentionBytes())
                .isEqualTo(1L << 30);
        producer.send(Message.builder("life").body("x").build());
        assertThat(act("topic-audit", "topic", "life")).contains("Messages checked: 1", "No message was lost");
        assertThat(refused("topic-delete", "topic", "life", "confirm", "lfie")).contains("does not match");
        assertThat(admin.listTopics()).contains("life");
        act("topic-delete", "topic", "life", "confirm", "life");
        assertThat(page("/topics")).doesNotContain("/topics/life");
    }

    @Test
    void aMessageIsSentFoundTracedAndRedeliveredAndItsMarkupStaysText() throws Exception {
        admin.createTopic("orders", 1, TopicSettings.defaults());
        String sent = act(
                "message-send",
                "topic",
                "orders",
                "body",
                MARKUP + "\n$HOME",
                "tag",
                "<b>",
                "key",
                "-it's",
                "properties",
                "price=120\r\nnote=" + MARKUP);
        assertThat(arguments(sent).get(0)).contains(MARKUP + "\n$HOME", "--key=-it's", "--property=price=120");
        producer.send(
                Message.builder("orders").body(new byte[] {(byte) 0xff, 0}).build());
        try (SimpleConsumer consumer = consumer("billing", "orders")) {
            List<MessageView> received = receive(consumer, 2);
            consumer.ack(received);
            MessageId id = received.get(0).id();
            String other = Links.message(received.get(1).id());
            for (Object[] query : new Object[][] {
                {"key", "-it's"}, {"id", id}, {"filter", "<b>"}, {"filter", "sql: price > 100", "from", "-1h"}
            }) {
                String found = page(Links.with("/messages?topic=orders", query));
                assertThat(found).contains(Links.message(id), "&lt;img").doesNotContain(other, "<img src=x", "<b>");
                checkCommands(found);
            }
            assertThat(page("/messages?topic=orders&filter=sql:((")).contains("notice bad");
            assertThat(awaitPage("/messages?topic=orders", other)).containsSubsequence(other, Links.message(id));
            assertThat(page(other)).contains("ff 00").doesNotContain("body-text");
            assertThat(page(Links.message(id)))
                    .contains("Acknowledged", "message-redeliver", "&lt;img")
                    .doesNotContain("<img src=x", "<b>");
            assertThat(page(Links.message(id) + "/body")).isEqualTo(MARKUP + "\n$HOME");
            act("message-redeliver", "id", id, "group", "billing");
            assertThat(receive(consumer, 1).get(0).id()).isEqualTo(id);
        }
    }

    @ParameterizedTest
    @CsvSource({"SHARED, false", "SHARED, true", "QUEUE_BOUND, false", "QUEUE_BOUND, true"})
    void aPoisonMessageIsSkippedWhileItsGroupIsPaused(PushMode mode, boolean hangs) throws Exception {
        String name = "poison-" + mode + "-" + hangs;
        admin.createTopic(name, 1, TopicSettings.defaults());
        producer.send(Message.builder(name).tag("other").body("x").build());
        Message wanted = Message.builder(name).tag("wanted").body("x").build();
        MessageId poison = producer.send(wanted).messageId();
        CompletableFuture<Boolean> returns =
                hangs ? new CompletableFuture<>() : CompletableFuture.completedFuture(true);
        Set<MessageId> received = ConcurrentHashMap.newKeySet();
        PushConsumerOptions options = PushConsumerOptions.builder(name)
                .mode(mode)
                .startFrom(StartFrom.earliest())
                .subscribe(name, "wanted")
                .build();
        try (PushConsumer consumer = client.pushConsumer(options, message -> {
                    received.add(message.id());
                    if (message.id().equals(poison)) {
                        returns.join();
                        throw new IllegalStateException("no such account");
                    }
                    return ConsumeResult.SUCCESS;
                });
                AutoCloseable release = () -> returns.complete(true)) {
            consumer.start();
            Nodes.await("the poison message", () -> received.contains(poison));
            act("group-pause", "group", name);
            Nodes.await(
                    "the pause",
                    () -> apiOf(node).image().settingsOf(name).attributes().paused());
            MessageId next = producer.send(wanted).messageId();
            Nodes.await(
                    "its lease or fetch",
                    () -> !admin.currentMessages(name, name).isEmpty());
            assertThat(admin.currentMessages(name, name))
                    .extracting(CurrentMessage::id)
                    .containsExactly(poison);
            assertThat(refused("group-skip-message", "group", name, "id", next)).contains("group " + name);

            act("group-skip-message", "group", name, "id", poison);

            assertThat(received).containsExactly(poison);
            act("group-resume", "group", name);
            Nodes.await("the end", () -> admin.groupProgress(name, name).get(0).lag() == 0);
            assertThat(received).containsExactlyInAnyOrder(poison, next);
            GroupLedger ledger = admin.groupLedger(name, List.of(name), Duration.ofMinutes(1));
            assertThat(ledger.isBalanced()).isTrue();
            assertThat(Stream.of(GroupLedger.Part.FILTERED, GroupLedger.Part.DEAD_LETTERED)
                            .map(ledger.counts()::of))
                    .containsExactly(1L, 1L);
            act("group-retention", "group", name, "dead-letter-retention", "7d");
        }
        admin.deleteTopic(name);
    }

    @Test
    void aLiteTopicIsShownAndReset() throws Exception {
        admin.createTopic("dialogs", 1, TopicSettings.defaults());
        admin.setLiteTopics("dialogs", true);
        admin.alterLiteSettings("dialogs", LiteGroupSettings.boundTo("dialogs"));
        producer.send(Message.builder("dialogs").body("1").messageGroup("a").build());
        try (SimpleConsumer other = consumer("dialogs", "dialogs")) {
            assertThatThrownBy(() -> receive(other, 1)).hasMessageContaining("lite");
        }
        awaitPage("/groups/dialogs", "/groups/dialogs/lite");
        assertThat(page("/groups/dialogs/lite?name=a")).contains("No member subscribes", "group-reset-lite");
        act("group-reset-lite", "group", "dialogs", "name", "a", "to", "latest", "confirm", "a");
        assertThat(admin.describeLiteTopic("dialogs", "a").offset()).isOne();
        admin.deleteTopic("dialogs");
    }

    @Test
    void aGroupIsChangedResetCopiedAndDeleted() throws Exception {
        admin.createTopic("events", 1, TopicSettings.defaults());
        producer.send(Message.builder("events").body("1").messageGroup("a").build());
        try (SimpleConsumer consumer = consumer("audit", "events")) {
            MessageView message = receive(consumer, 1).get(0);
            consumer.retry(message, Duration.ofHours(1));
            awaitPage("/groups/audit", "Blocked FIFO message groups");
            awaitPage("/", "Blocked FIFO message groups in audit");
            Nodes.await(
                    "the ledger",
                    () -> page("/groups/audit")
                            .matches("(?s).*id=\"ledger\".*#ledger\">Retrying<.*data-row=\"events\".*"));
            awaitPage("/groups/audit/outstanding?topic=events", Links.message(message.id()));
        }
        act(
                "group-alter",
                "group",
                "audit",
                "retry",
                "1s*2..10m",
                "max-attempts",
                5,
                "when-exhausted",
                "BLOCK",
                "consume-timeout",
                "1m",
                "dead-letter-retention",
                "none",
                "expired-to",
                "NOWHERE",
                "canary-property",
                "lane");
        assertThat(page("/groups/audit")).contains("1s*2.0..10m", "Retried forever", "No canary is running.");
        assertThat(post(
                                "boss",
                                "/actions/group-reset",
                                "group",
                                "audit",
                                "topic",
                                "events",
                                "to",
                                "latest",
                                "preview",
                                true)
                        .body())
                .contains("New offset");
        assertThat(admin.groupProgress("audit", "events").get(0).lag()).isEqualTo(1);
        act("group-reset", "group", "audit", "topic", "events", "to", "latest", "confirm", "audit");
        assertThat(admin.groupProgress("audit", "events").get(0).lag()).isZero();
        act("group-reset", "group", "audit", "topic", "events", "to", 0, "partition", 0, "confirm", "audit");
        act("group-clone", "group", "audit", "target", "copy");
        assertThat(admin.groupProgress("copy", "events").get(0).lag()).isEqualTo(1);
        assertThat(refused("group-fork", "group", "audit", "target", "past", "at", "-30d"))
                .contains("notice bad");
        act("group-delete", "group", "copy", "confirm", "copy");
        assertThat(admin.listGroups()).doesNotContain("copy", "past");
    }

    @Test
    void aGroupThatHasOnlyOffsetsIsDeleted() throws Exception {
        admin.createTopic("pulled", 1, TopicSettings.defaults());
        producer.send(Message.builder("pulled").body("read").build());
        TopicPartition partition = new TopicPartition("pulled", 0);
        try (PullConsumer consumer = client.pullConsumer(
                PullConsumerOptions.builder().group("puller").build())) {
            consumer.assign(List.of(partition));
            consumer.commit(Map.of(partition, 1L));
            assertThat(consumer.committed(partition)).hasValue(1);
            act("group-delete", "group", "puller", "confirm", "puller");
            assertThat(consumer.committed(partition)).isEmpty();
        }
    }

    @Test
    void deadLettersAreListedExportedResentAtARateAndDeleted() throws Exception {
        admin.createTopic("jobs", 9, TopicSettings.defaults());
        producer.sendBatch(Collections.nCopies(
                56, Message.builder("jobs").body("job").partition(4).build()));
        List<MessageView> dead;
        try (SimpleConsumer consumer = consumer("workers", "jobs")) {
            dead = receive(consumer, 56);
            dead.forEach(message -> consumer.reject(message, "=" + MARKUP));
        }
        Nodes.await("counted", () -> page("/dead-letters").contains(">56</span>"));
        String first = page("/dead-letters/workers");
        assertThat(first).contains("Rejected", "&lt;img").doesNotContain("<img src=x");
        assertThat(page(attribute(first, "href=\"([^\"]+)\" data-action=\"next\""))
                        .split("data-row=", -1))
                .hasSize(7);
        assertThat(page("/messages?topic=jobs&from=-1h&messages-page=2")).contains("51 to 56 of 56");
        assertThat(page("/dead-letters/workers/export"))
                .startsWith("\uFEFF\"id\"")
                .contains("\"properties\"\r\n", "}\"\r\n");
        act("group-retention", "group", "workers", "defaults", "0.2.0");
        Nodes.await(
                "the export of 0.2.0",
                () -> page("/dead-letters/workers/export").startsWith("\"id\""));
        assertThat(page("/dead-letters/workers/export").lines())
                .hasSize(57)
                .last()
                .asString()
                .contains("\"'=<img");
        String selected = act(
                "dead-letters-resend",
                "group",
                "workers",
                "id",
                dead.get(0).id(),
                "id",
                dead.get(1).id());
        assertThat(selected).contains("resent: 2");
        assertThat(arguments(selected)).hasSize(2);
        assertThat(act(
                        "dead-letters-delete",
                        "group",
                        "workers",
                        "id",
                        dead.get(2).id(),
                        "confirm",
                        "workers"))
                .contains("deleted: 1");
        String step = act("dead-letters-resend", "group", "workers", "rate", 30);
        assertThat(admin.deadLetters("workers", DeadLetterFilter.all(), null, 100)
                        .letters())
                .hasSize(23);
        assertThat(postEncoded("boss", "/actions/dead-letters-resend", attribute(step, "data-repeat=\"([^\"]+)\""))
                        .body())
                .contains("resent: 53");
    }

    @Test
    void aTimerIsReplacedAndCancelledByItsKey() throws Exception {
        admin.createTopic("keyed", 1, TopicSettings.defaults());
        for (String delay : List.of("1h", "2h")) {
            act("message-send", "topic", "keyed", "body", "x", "delay", delay, "timer-key", "order-17");
        }
        awaitPage("/waiting?topic=keyed", "timer-cancel-key", "keys=true");
        awaitPage("/waiting?topic=keyed&keys=true", "order-17");
        assertThat(send(as("watcher", "/waiting?topic=keyed&keys=true")).body())
                .contains("Timer key")
                .doesNotContain("order-17");
        assertThat(act("timer-cancel-key", "topic", "keyed", "key", "order-17")).contains("Timers cancelled: 1");
        assertThat(admin.timers(new TopicPartition("keyed", 0), null, 1)).isEmpty();
    }

    @Test
    void timersAreCancelledAndTransactionsDecided() throws Exception {
        admin.createTopic("later", 1, TopicSettings.defaults());
        String timer = attribute(
                act("message-send", "topic", "later", "body", "x", "delay", "1h"), "data-next=\"/messages/([^\"]+)\"");
        try (TransactionProducer payments = client.transactionProducer(
                TransactionProducerOptions.builder("payments").topic("later").build(),
                check -> TransactionDecision.UNKNOWN)) {
            Message message = Message.builder("later").body("x").build();
            MessageId kept = payments.begin(List.of(message)).ids().get(0);
            MessageId dropped = payments.begin(List.of(message)).ids().get(0);
            awaitPage("/waiting?topic=later", dropped.toString(), timer, "payments");
            assertThat(page(Links.message(kept))).contains("Transaction open");
            act("timer-cancel", "id", timer, "topic", "later");
            act("transaction-commit", "id", kept);
            act("transaction-rollback", "id", dropped);
            assertThat(page(Links.message(timer))).contains("Cancelled");
            assertThat(page(Links.message(kept))).contains("In the queue", "Decided by an operator");
            assertThat(page(Links.message(dropped))).contains("Rolled back");
        }
    }

    @Test
    void rocketMqAndGrpcClientsAreListedAndConflictingSubscriptionsAreShown() throws Exception {
        admin.createTopic("news", 1, TopicSettings.defaults());
        try (RemotingProbe first = new RemotingProbe(rocketMqOf(node).brokerAddress(), "boss");
                RemotingProbe second = new RemotingProbe(rocketMqOf(node).brokerAddress(), "boss");
                GrpcProbe grpc = new GrpcProbe(node, null).as("boss")) {
            join(first, "first<b>", "sport");
            join(second, "second", "weather");
            grpc.headers.put("x-mq-client-id", "third");
            grpc.open("Telemetry", new GrpcRequests("news", "viewers").settings(ClientType.SIMPLE_CONSUMER))
                    .next();
            String clients = awaitPage("/clients", "data-row=\"first&lt;b", ">readers<", ">viewers<");
            assertThat(attribute(clients, "(?s)data-row=\"first&lt;b(.*?)</tr>"))
                    .contains(">rocketmq<", ">boss<", ">readers<", "127.0.0.1:");
            assertThat(attribute(clients, "(?s)data-row=\"third\"(.*?)</tr>"))
                    .contains(">grpc<", ">boss<", ">viewers<", "127.0.0.1:");
            assertThat(clients).doesNotContain("first<b>");
            assertThat(awaitPage("/groups/readers", "Members subscribe differently"))
                    .contains("sport", "weather")
                    .doesNotContain("first<b>");
        }
    }

    private static void join(RemotingProbe probe, String id, String tag) throws Exception {
        String heartbeat =
                "{'clientID':'%s','consumerDataSet':[{'groupName':'readers','subscriptionDataSet':[{'topic':'news','subString':'%s'}]}]}"
                        .formatted(id, tag);
        Command response = probe.ask(Command.request(34, Map.of())
                .withBody(heartbeat.replace('\'', '"').getBytes(UTF_8)));
        assertThat(response.code()).as(response.remark()).isZero();
    }

    @Test
    void aKeyIsFoundInEveryPartitionInOrder() throws Exception {
        admin.createTopic("spread", 9, TopicSettings.defaults());
        Message.Builder message = Message.builder("spread").key("k").body("x");
        MessageId first = producer.send(message.partition(0).build()).messageId();
        MessageId eighth = producer.send(message.partition(7).build()).messageId();
        MessageId last = producer.send(message.partition(8).build()).messageId();
        MessageId delayed =
                producer.send(message.delay(Duration.ofHours(1)).build()).messageId();
        assertThat(Pattern.compile("data-row=\"([^\"]+)")
                        .matcher(page("/messages?topic=spread&key=k"))
                        .results())
                .extracting(row -> MessageId.parse(row.group(1)))
                .containsExactly(first, eighth, delayed, last);
    }

    @Test
    void aFormWhoseCommandLinesWouldBeHugeIsRefused() throws Exception {
        HttpResponse<String> response = postEncoded(
                "shop", "/actions/message-send/command", "topic=open&".repeat(100) + "body=" + "x".repeat(10_000));
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("too many values");
    }

    @Test
    void nodeActionsReachTheCluster() throws Exception {
        act("node-scrub", "node", 1, "rate", "100MiB");
        assertThat(admin.scrubStatus(1)).isPresent();
        act("node-undrain", "node", 1);
        act("disk-policy", "policy", "refuse");
        assertThat(admin.nodeSettings(1).toString()).contains("disk.full.policy, value=refuse");
        // A single node has nowhere to move anything.
        assertThat(refused("node-drain", "node", 1, "confirm", 1)).contains("notice bad");
        assertThat(refused("node-remove", "node", 1, "confirm", 1)).contains("notice bad");
        assertThat(refused("partition-move", "topic", "open", "partition", 0, "to", "7"))
                .contains("node 7");
        assertThat(refused("leader-transfer", "topic", "open", "partition", 0, "to", 7))
                .contains("node 7");
        assertThat(refused("partition-cancel-move", "topic", "nope", "partition", 0))
                .contains("notice bad");
    }

    @Test
    void usersAndQuotasAreManaged() throws Exception {
        assertThat(act("user-create", "user", "ann", "password", "a long secret", "send", "a,b*", "observer", "on"))
                .doesNotContain("a long secret");
        act("user-alter", "user", "ann", "revoke-send", "a", "receive", "c");
        assertThat(admin.listUsers())
                .contains(new User("ann", false, new User.Grants(List.of("b*"), List.of("c"), List.of())));
        act("user-delete", "user", "ann", "confirm", "ann");
        assertThat(page("/users")).doesNotContain("user=ann");
        act("quota-set", "kind", "client", "name", "-odd one", "send-bytes", "10MiB");
        assertThat(page("/quotas")).contains("10.0 MiB");
        act("quota-delete", "kind", "client", "name", "-odd one", "confirm", "-odd one");
        assertThat(admin.listQuotas()).isEmpty();
    }

    private static SimpleConsumer consumer(String group, String topic) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
    }

    private static List<MessageView> receive(SimpleConsumer consumer, int count) throws Exception {
        List<MessageView> received = new ArrayList<>();
        Nodes.await(count + " messages", () -> {
            received.addAll(consumer.receive(32, Duration.ofMinutes(5), Duration.ofSeconds(1)));
            return received.size() >= count;
        });
        return received;
    }

    /** Opens the action's form, submits it, and checks the command line that it shows. */
    private static String act(String action, Object... fields) throws Exception {
        assertThat(page(Links.with("/actions/" + action, fields))).contains("data-form=\"" + action + "\"");
        HttpResponse<String> response = post("boss", "/actions/" + action, fields);
        assertThat(response.body()).contains("data-done=\"" + action + "\"");
        checkCommands(response.body());
        return response.body();
    }

    private static String refused(String action, Object... fields) throws Exception {
        HttpResponse<String> response = post("boss", "/actions/" + action, fields);
        assertThat(response.statusCode()).as(action).isBetween(400, 499);
        checkCommands(response.body());
        return response.body();
    }

    /** Without credentials, a command that the CLI accepts gets as far as the node's refusal, and changes nothing. */
    private static void checkCommands(String html) throws Exception {
        for (List<String> words : arguments(html)) {
            List<String> line = new ArrayList<>(List.of("--bootstrap", "127.0.0.1:" + node.clientPort()));
            line.addAll(words);
            ByteArrayOutputStream output = new ByteArrayOutputStream();
            RaftMqCli.run(output, output, line.toArray(String[]::new));
            assertThat(output.toString(UTF_8)).as("%s", words).contains("UNAUTHENTICATED");
        }
    }

    /** The arguments of each command on a page, as a shell splits them. */
    private static List<List<String>> arguments(String html) throws Exception {
        String script = "raftmq() { printf '%s\\0' \"$@\"; printf '\\1'; }\n"
                + attribute(html, "<code class=\"command\">([^<]+)<");
        String printed = new String(
                new ProcessBuilder("bash", "-c", script)
                        .start()
                        .getInputStream()
                        .readAllBytes(),
                UTF_8);
        assertThat(printed).as(script).isNotEmpty();
        return Pattern.compile("\1")
                .splitAsStream(printed)
                .map(line -> List.of(line.split("\0")))
                .toList();
    }

    private static String attribute(String html, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(html);
        assertThat(found.find()).as("%s in %s", pattern, html).isTrue();
        return found.group(1)
                .replace("&lt;", "<")
                .replace("&gt;", ">")
                .replace("&#39;", "'")
                .replace("&#34;", "\"")
                .replace("&amp;", "&");
    }

    /** For pages that show cached statistics, which can be seconds old or lack the report of a slow node. */
    private static String awaitPage(String path, String... texts) throws Exception {
        String[] body = new String[1];
        Nodes.await(path + " shows " + List.of(texts), () -> {
            HttpResponse<String> response = send(as("boss", path));
            body[0] = response.body();
            assertThat(response.statusCode()).as("%s: %s", path, body[0]).isIn(200, 404);
            return response.statusCode() == 200 && Stream.of(texts).allMatch(body[0]::contains);
        });
        return body[0];
    }

    private static String page(String path) throws Exception {
        HttpResponse<String> response = send(as("boss", path));
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
        return response.body();
    }

    private static HttpResponse<String> post(String user, String path, Object... fields) throws Exception {
        return postEncoded(user, path, Links.with("", fields).replaceFirst("^\\?", ""));
    }

    private static HttpResponse<String> postEncoded(String user, String path, String form) throws Exception {
        return send(as(user, path)
                .header("Sec-Fetch-Site", "same-origin")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form)));
    }

    private static HttpRequest.Builder as(String user, String path) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .header("Accept", "text/html");
        return user == null
                ? request
                : request.header(
                        "Authorization",
                        "Basic " + Base64.getEncoder().encodeToString((user + ":" + PASSWORD).getBytes(UTF_8)));
    }

    private static HttpResponse<String> send(HttpRequest.Builder request) throws Exception {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }
}
