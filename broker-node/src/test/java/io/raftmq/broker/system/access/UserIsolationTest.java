package io.raftmq.broker.system.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.ClusterSettings;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.FailureCode;
import io.raftmq.client.GroupTrace;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.PendingTimer;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.Replier;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.User;
import io.raftmq.client.wire.scram.ClusterKey;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Users who share a topic do not see or decide each other's transactions, timers and groups, nor borrow a replier's grants. */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UserIsolationTest {
    private static final char[] PASSWORD = "correct horse".toCharArray();
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<RaftMqClient> clients = new ArrayList<>();
    private TestCluster cluster;
    private Admin admin;
    private RaftMqClient root;
    private RaftMqClient shop;
    private RaftMqClient kiosk;
    private MessageId timerOfLevelTwo;

    @BeforeAll
    void start(@TempDir Path dir) throws Exception {
        Path key = Files.writeString(dir.resolve("key"), "a-secret-of-this-cluster's-nodes\n");
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        cluster = new TestCluster(
                dir, 1, Map.of("access", "accept", "access.key-file", key.toString(), "feature.level", "2"));
        root = connect(
                options().credentials(ClusterKey.USER, ClusterKey.read(key).get(0)));
        admin = root.admin();
        for (String topic : List.of("orders", "upgraded", "traced", "quotes", "payments", "answers", "%REPLIES")) {
            admin.createTopic(topic, 1, TopicSettings.defaults());
        }
        shop = user("shop", List.of("orders", "upgraded"), List.of(), List.of());
        kiosk = user("kiosk", List.of("orders", "upgraded", "quotes"), List.of(), List.of());
        timerOfLevelTwo = timer(shop, "upgraded");
        cluster.restartWith(1, Map.of("feature.level", "0"));
        Nodes.await("the node has registered its new feature level", () -> {
            try {
                return admin.alterCluster(new ClusterSettings(3, null, null)).featureLevel() == 3;
            } catch (RaftMqException refused) {
                return false;
            }
        });
    }

    @AfterAll
    void stop() {
        clients.forEach(RaftMqClient::close);
        cluster.close();
    }

    @Test
    void onlyTheSenderOfAHalfMessageIsAskedAboutIt() throws Exception {
        abandon(shop, "of shop");
        abandon(kiosk, "of kiosk");
        assertThat(admin.openTransactions("orders", "", 10)).hasSize(2);
        assertThat(kiosk.admin().openTransactions("orders", "", 10)).hasSize(1);

        assertThat(commitWhatIsChecked(kiosk, 1)).containsExactly("of kiosk");
        assertThat(commitWhatIsChecked(shop, 0)).containsExactly("of shop");

        abandon(shop, "for the standby");
        RaftMqClient standby = user("standby", List.of("orders"), List.of(), List.of("checkout"));
        assertThat(commitWhatIsChecked(standby, 0)).containsExactly("for the standby");
    }

    @Test
    void timersBelongToTheirSender() {
        MessageId id = timer(shop, "orders");
        TopicPartition orders = new TopicPartition("orders", 0);

        assertThat(kiosk.admin().timers(orders, null, 10)).isEmpty();
        assertThatThrownBy(() -> kiosk.admin().cancelTimer(id))
                .isInstanceOfSatisfying(
                        RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.FORBIDDEN));
        assertThat(shop.admin().timers(orders, null, 10))
                .extracting(PendingTimer::messageId)
                .containsExactly(id);
        assertThat(shop.admin().cancelTimer(id)).isTrue();
    }

    @Test
    void timerKeysAreRefusedBelowTheirFeatureLevel() {
        Message keyed =
                Message.builder("upgraded").timerKey("k").delay(PATIENCE).build();
        assertThatThrownBy(() -> shop.producer().send(keyed)).hasMessageContaining("needs feature level 5");
        assertThatThrownBy(() -> shop.admin().cancelTimers("upgraded", "k"))
                .hasMessageContaining("needs feature level 5");
    }

    @Test
    void noOwnerIsRecordedBelowFeatureLevelThree() {
        assertThat(kiosk.admin().cancelTimer(timerOfLevelTwo)).isTrue();
    }

    @Test
    void aTraceShowsOnlyTheUsersGroups() {
        MessageId id = root.producer().send(Message.of("traced", new byte[1])).messageId();
        for (String group : List.of("billing", "reports")) {
            try (SimpleConsumer consumer = root.simpleConsumer(SimpleConsumerOptions.builder(group)
                    .subscribe("traced")
                    .startFrom(StartFrom.earliest())
                    .build())) {
                consumer.reject(consumer.receive(1, PATIENCE, PATIENCE).get(0), "a note of " + group);
            }
        }
        RaftMqClient reports = user("reports", List.of(), List.of("traced"), List.of("reports"));

        assertThat(reports.admin().trace(id).orElseThrow().groups())
                .extracting(GroupTrace::group)
                .containsExactly("reports");
        assertThat(admin.trace(id).orElseThrow().groups()).hasSize(2);
    }

    @Test
    void aReplierWithCredentialsWritesOnlyToItsReplyTopics() {
        RaftMqClient pricing = user("pricing", List.of("%REPLIES", "answers", "payments"), List.of(), List.of());
        String requester = UUID.randomUUID().toString();
        Replier usual = pricing.replier();
        MessageView toPayments = request("payments", "0", requester);
        MessageView toAnswers = request("answers", "0", requester);
        MessageView toDefault = request("%REPLIES", "0", requester);

        assertThat(usual.isRequest(toDefault)).isTrue();
        assertThat(usual.isRequest(toAnswers)).isFalse();
        assertThatThrownBy(() -> usual.reply(toPayments, new byte[1])).hasMessageContaining("reply topic payments");
        assertHandled(usual, toPayments);
        assertThat(admin.find(MessageQuery.byTime("payments", null, null))).isEmpty();

        Replier custom = pricing.replier(ProducerOptions.defaults(), Set.of("answers"));
        assertThat(custom.isRequest(toDefault)).isFalse();
        assertHandled(custom, toAnswers);
        assertThat(admin.find(MessageQuery.byTime("answers", null, null))).hasSize(1);

        System.setProperty("raftmq.reply.topics", "other, answers");
        try {
            assertThat(pricing.replier().isRequest(toAnswers)).isTrue();
        } finally {
            System.clearProperty("raftmq.reply.topics");
        }
    }

    @Test
    void aBadReplyAddressCreatesNoTopicAndCausesNoRetry() {
        Replier replier = connect(options()).replier();
        String requester = UUID.randomUUID().toString();
        assertThat(replier.isRequest(request("answers", "0", requester))).isTrue();

        assertHandled(replier, request("missing", "0", requester));
        assertThat(admin.describeTopic("missing")).isEmpty();
        assertHandled(replier, request("%REPLIES", "7", requester));
        for (MessageView invalid : List.of(
                request("not a name", "0", requester),
                request("%REPLIES", "100000", requester),
                request("%REPLIES", "0", "x".repeat(2_000)),
                request("payments", "0", "paid"))) {
            assertThat(replier.isRequest(invalid))
                    .as("%s", invalid.properties())
                    .isFalse();
            assertHandled(replier, invalid);
        }
    }

    private static void assertHandled(Replier replier, MessageView request) {
        assertThat(replier.listener(MessageView::body).onMessage(request)).isEqualTo(ConsumeResult.SUCCESS);
    }

    private MessageView request(String topic, String partition, String requester) {
        try (Producer producer = kiosk.producer()) {
            Message message = Message.builder("quotes")
                    .body("hello")
                    .property("raftmq.reply.topic", topic)
                    .property("raftmq.reply.partition", partition)
                    .property("raftmq.requester", requester)
                    .property("raftmq.correlation", "1")
                    .build();
            return admin.message(producer.send(message).messageId()).orElseThrow();
        }
    }

    private static TransactionProducerOptions checkout() {
        return TransactionProducerOptions.builder("checkout")
                .topic("orders")
                .firstCheck(Duration.ofMillis(100))
                .checkInterval(Duration.ofMillis(100))
                .maxCheckInterval(Duration.ofMillis(100))
                .build();
    }

    /** Stores a half message through a producer that is closed before it decides. */
    private static void abandon(RaftMqClient client, String body) {
        try (TransactionProducer producer =
                client.transactionProducer(checkout(), check -> TransactionDecision.UNKNOWN)) {
            producer.begin(List.of(Message.builder("orders").body(body).build()));
        }
    }

    private List<String> commitWhatIsChecked(RaftMqClient client, int leftOpen) throws Exception {
        Set<String> read = ConcurrentHashMap.newKeySet();
        TransactionProducer producer = client.transactionProducer(checkout(), check -> {
            read.add(new String(check.message().body(), StandardCharsets.UTF_8));
            return TransactionDecision.COMMIT;
        });
        try (producer) {
            Nodes.await(
                    "a transaction is decided",
                    () -> admin.openTransactions("orders", "", 10).size() <= leftOpen);
        }
        return List.copyOf(read);
    }

    private static MessageId timer(RaftMqClient client, String topic) {
        try (Producer producer = client.producer()) {
            return producer.send(Message.builder(topic)
                            .body("later")
                            .delay(Duration.ofHours(1))
                            .build())
                    .messageId();
        }
    }

    private RaftMqClient user(String name, List<String> send, List<String> receive, List<String> groups) {
        admin.createUser(new User(name, false, new User.Grants(send, receive, groups)), PASSWORD);
        return connect(options().credentials(name, PASSWORD));
    }

    private ClientOptions.Builder options() {
        return ClientOptions.builder("127.0.0.1:" + cluster.node(1).clientPort());
    }

    private RaftMqClient connect(ClientOptions.Builder options) {
        RaftMqClient client = RaftMqClient.connect(options.build());
        clients.add(client);
        return client;
    }
}
