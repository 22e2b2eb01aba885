package io.raftmq.broker.system.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetter;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.Producer;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Permissions for retries and dead letters, and how they are transferred, on one node that requires authentication. */
@Tag("cluster")
class FailedMessagesTest {
    private static GuardedGateway gateway;
    private static Orders root;
    private static Admin admin;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of("retention.check", "200ms"));
        Nodes.await("the feature level", () -> gateway.image().featureLevel() == FeatureLevel.SUPPORTED);
        root = new Orders(gateway.connect(ClusterKey.USER, GuardedGateway.KEY.toCharArray()));
        admin = gateway.admin();
    }

    @AfterAll
    static void stop() {
        root.close();
        gateway.close();
    }

    @ParameterizedTest
    @EnumSource(names = {"RETRY", "DEAD"})
    void aCopyReturnsOnlyToATopicThatItsSenderCouldRead(SystemTopic kind) throws Exception {
        String name = "payroll-" + kind;
        root.create(name, 1);
        admin.alterTopic(name, 0, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
        Nodes.await("the trim", () -> stored(name, 0).isEmpty());
        admin.alterTopic(name, 0, TopicSettings.defaults().withRetention(Duration.ofDays(1)));
        root.create(kind.of(name), 0);
        try (Orders stranger = user("stranger-" + kind, List.of(), name);
                Orders member = user("member-" + kind, List.of(name), name);
                RemotingProbe classic = gateway.loggedIn("member-" + kind)) {
            assertThat(classic.ask(new RemotingRequests(name, name, "host@1", uid(name)).of(34))
                            .code())
                    .isZero();
            Nodes.await("a classic group", () -> gateway.image().group(name).isPresent());
            send(
                    stranger,
                    Message.builder(kind.of(name)).property("RETRY_TOPIC", name).body("forged"));
            send(
                    member,
                    Message.builder(kind.of(name)).property("RETRY_TOPIC", name).body("real"));
        }
        admin.deleteUser("member-" + kind);
        Nodes.await(
                "no members",
                () -> admin.describeGroup(name).orElseThrow().members().isEmpty());

        Set<String> adopted = new HashSet<>();
        try (SimpleConsumer consumer = root.consumer(name, name)) {
            Nodes.await("a copy", () -> {
                consumer.receive(9, Duration.ofHours(1), Duration.ofMillis(100))
                        .forEach(retry -> adopted.add(retry.bodyAsString()));
                letters(admin, name)
                        .forEach(letter -> adopted.add(letter.message().bodyAsString()));
                return !adopted.isEmpty();
            });
        }

        assertThat(adopted).containsExactly("real");
        assertThat(stored("%DEAD%" + name, 0).map(MessageView::bodyAsString)).contains("forged");
        assertThat(refusals(name)).contains("its sender may not receive");
    }

    @Test
    void theCopyOfAForwardedMessageReturnsThoughItNamesAForbiddenTopic() throws Exception {
        root.create("inbox", 0);
        root.create("%DEAD%clerks", 0);
        send(root, Message.builder("inbox").uniqueId("K").body("forwarded"));
        try (Orders clerk = user("clerk", List.of("inbox"), "clerks");
                SimpleConsumer consumer = clerk.consumer("clerks", "inbox")) {
            consumer.ack(Orders.lease(consumer, 1));
            send(
                    clerk,
                    Message.builder("%DEAD%clerks")
                            .uniqueId("K")
                            .property("RETRY_TOPIC", "elsewhere")
                            .delay(Duration.ofMillis(100))
                            .body("forwarded"));
        }

        Nodes.await("the dead letter", () -> !letters(admin, "clerks").isEmpty());
        assertThat(letters(admin, "clerks")).extracting(DeadLetter::topic).containsExactly("inbox");
    }

    @Test
    void theCopiesOfANativeGroupsDeadLettersNeedAGrantOnTheirTopic() throws Exception {
        root.create("salaries", 1);
        root.create("%DEAD%payers", 0);
        reject("payers", "salaries");
        Nodes.await("the copy", () -> stored("%DEAD%payers", 0).isPresent());
        TopicPartition copies = new TopicPartition("%DEAD%payers", 0);
        try (Orders outsider = user("outsider", List.of(), "payers");
                Orders payer = user("payer", List.of("salaries"), "payers");
                Orders auditor = user("auditor", List.of("%DEAD%payers"))) {
            assertThatThrownBy(() -> outsider.client().admin().message(copies, 0))
                    .hasMessageContaining("may not receive");
            assertThat(payer.client().admin().message(copies, 0)).isPresent();
            assertThat(auditor.client().admin().message(copies, 0)).isPresent();
        }
    }

    @Test
    void aRepeatedTransferStoresNoSecondDeadLetter() throws Exception {
        root.create("twice", 1);
        root.create("%DEAD%twice", 0);
        reject("twice", "twice");
        Nodes.await(
                "the copy is stored and handled",
                () -> admin.groupLedger("twice").counts("%DEAD%twice").of(GroupLedger.Part.COMMITTED) == 1);

        // As after a leader change between the append and the storing of the position.
        CompletableFuture<Object> forgotten = new CompletableFuture<>();
        gateway.node
                .view()
                .partitions()
                .get(new GroupId(uid("twice"), 0))
                .whileLeading(leader -> forgotten.complete(
                        leader.leader().decideDeleteGroup(DeadLetterNames.ofMirror("twice"), leader.nowMs())));
        forgotten.get(1, TimeUnit.MINUTES);
        root.send("twice", 1, 2);
        reject("twice", "twice");

        Nodes.await("another copy", () -> stored("%DEAD%twice", 1).isPresent());
        assertThat(stored("%DEAD%twice", 1).orElseThrow().bodyAsString()).startsWith(Orders.body("twice", 1));
    }

    @Test
    void groupsWhosePartitionsHaveNoLeaderHoldUpNoOther() throws Exception {
        root.create("busy", 2);
        root.create("%DEAD%healthy", 0);
        List<String> stuck = IntStream.range(0, 16).mapToObj(i -> "stuck" + i).toList();
        for (String group : stuck) {
            reject(group, "busy");
        }
        for (String group : stuck) {
            RestoreMetadataRequest.Builder leaderless = RestoreMetadataRequest.newBuilder();
            leaderless
                    .getCreateBuilder()
                    .setFirstPartitions(1)
                    .getTopicBuilder()
                    .setName("%DEAD%" + group)
                    .setPartitions(1);
            ((ClusterAdmin) admin).backups().restore(leaderless);
        }
        try {
            for (long offset : List.of(0L, 1L)) {
                reject("healthy", "busy");
                Nodes.await(
                        "copy " + offset, () -> stored("%DEAD%healthy", offset).isPresent());
            }
        } finally {
            stuck.forEach(group -> admin.deleteTopic("%DEAD%" + group));
        }
    }

    @Test
    void aReaderWithoutAGrantOnAFormerTopicGetsTheOtherLetters(@TempDir Path dir) throws Exception {
        moveWithDeadLetters("mover", "old", "new");
        try (Orders user = user("reader", List.of("new"), "mover", "native", "http");
                SimpleConsumer reader = user.consumer("native", "%DLQ%mover")) {
            assertThat(Orders.lease(reader, 1).get(0).bodyAsString()).startsWith("new#");
            assertThat(letters(user.client().admin(), "mover"))
                    .extracting(DeadLetter::topic)
                    .containsExactly("new");
            Nodes.await("a letter over HTTP", () -> receiveOverHttp().contains("new#"));
            assertThat(receiveOverHttp()).doesNotContain("FORBIDDEN", "old#");
            assertThat(List.of("mover", "native", "http"))
                    .allMatch(group -> refusals(group).contains("--receive old"));
            assertThat(user.client().admin().groupLedger("native").unavailable())
                    .extracting(GroupLedger.Unavailable::topic)
                    .contains("%DLQ%mover/old");
            assertThat(user.client().admin().deleteDeadLetters("mover", DeadLetterFilter.all()))
                    .isOne();
        }
        Path password = Files.writeString(dir.resolve("password"), new String(GuardedGateway.PASSWORD));
        assertThat(Orders.command(gateway.node, 0, "dlq resend mover --all --user reader --password-file " + password))
                .contains("former topics [old] are left out");
        try (SimpleConsumer granted = root.consumer("native", "%DLQ%mover")) {
            assertThat(Orders.lease(granted, 1).get(0).bodyAsString()).startsWith("old#");
        }
    }

    @Test
    void theFiguresOfAGroupCoverItsFormerTopics() throws Exception {
        moveWithDeadLetters("owner", "before", "after");

        assertThat(admin.usage(List.of("before")).partitions().get(0).groups())
                .extracting(PartitionUsage.Group::deadLetters)
                .containsExactly(1L);
        assertThat(admin.groupLedger("owner", List.of(), Duration.ofMinutes(1))
                        .counts()
                        .of(GroupLedger.Part.DEAD_LETTERED))
                .isEqualTo(2);

        admin.createUser(new User("watcher", false, User.Grants.NONE, false, true), GuardedGateway.PASSWORD);
        Nodes.await(
                "the statistics",
                () -> http("watcher", "GET", "/groups/owner/lag", "").contains("\"deadLetters\":2"));
        assertThat(http("watcher", "GET", "/groups/owner/ledger", ""))
                .contains("\"before\"")
                .doesNotContain("may not");

        admin.deleteTopic("before");
        root.create("before", 1);
        assertThat(admin.groupLedger("owner", List.of(), Duration.ofMinutes(1)).topics())
                .containsExactly("after");
    }

    private static void moveWithDeadLetters(String group, String from, String to) throws Exception {
        root.create(from, 1);
        root.create(to, 1);
        reject(group, from);
        try (SimpleConsumer moved = root.client()
                .simpleConsumer(SimpleConsumerOptions.builder(group)
                        .subscribe(to)
                        .revision(1)
                        .startFrom(StartFrom.earliest())
                        .build())) {
            moved.reject(Orders.lease(moved, 1).get(0), "no");
        }
    }

    private static String receiveOverHttp() throws Exception {
        return http("reader", "POST", "/groups/http/receive", "{\"topic\":\"%DLQ%mover\",\"wait\":\"200ms\"}");
    }

    private static String http(String user, String method, String path, String body) throws Exception {
        byte[] login = (user + ":" + new String(GuardedGateway.PASSWORD)).getBytes(UTF_8);
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + gateway.node.httpPort() + "/api/v1" + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofString(body))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static Orders user(String name, List<String> receive, String... groups) {
        gateway.createUser(name, false, new User.Grants(List.of(), receive, List.of(groups)));
        return new Orders(gateway.connect(name, GuardedGateway.PASSWORD));
    }

    private static void send(Orders as, Message.Builder message) {
        try (Producer producer = as.client().producer()) {
            producer.send(message.build());
        }
    }

    private static void reject(String group, String topic) throws Exception {
        try (SimpleConsumer consumer = root.consumer(group, topic)) {
            consumer.reject(Orders.lease(consumer, 1).get(0), "no");
        }
    }

    private static List<DeadLetter> letters(Admin as, String group) {
        return as.deadLetters(group, DeadLetterFilter.all(), null, 10).letters();
    }

    private static Optional<MessageView> stored(String topic, long offset) {
        return admin.message(new TopicPartition(topic, 0), offset);
    }

    private static String refusals(String group) {
        return gateway.node.view().counters().refusals().recent(group::equals).toString();
    }

    private static long uid(String topic) {
        return gateway.image().topic(topic).orElseThrow().uid();
    }
}
