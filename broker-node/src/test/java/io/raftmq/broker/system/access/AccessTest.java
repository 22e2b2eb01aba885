package io.raftmq.broker.system.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.StartException;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.UserChange;
import io.raftmq.client.wire.scram.ClusterKey;
import java.io.IOException;
import java.net.ConnectException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users and their permissions on three nodes that ask everybody who he is. */
@Tag("cluster")
class AccessTest {
    private static final char[] PASSWORD = "correct horse".toCharArray();
    private static final User.Grants BILLING =
            new User.Grants(List.of("invoices"), List.of("orders*"), List.of("billing*"));

    @TempDir
    static Path sharedDir;

    private static Path keyFile;
    private static TestCluster shared;

    @TempDir
    Path dir;

    /** Tests that need other settings replace it. */
    private TestCluster cluster = shared;

    @BeforeAll
    static void start() throws Exception {
        keyFile = key("key", "a secret of this cluster's nodes".replace(' ', '-'));
        shared = new TestCluster(sharedDir, 3, access("require"));
    }

    @AfterEach
    void cleanUp() throws Exception {
        if (cluster != shared) {
            cluster.close();
            return;
        }
        try (RaftMqClient root = holderOfTheKey()) {
            Admin admin = root.admin();
            admin.listUsers().forEach(user -> admin.deleteUser(user.name()));
            admin.listTopics().forEach(admin::deleteTopic);
            admin.listGroups().forEach(admin::deleteGroup);
        }
        Nodes.awaitMetadataSpread(cluster.running());
    }

    @AfterAll
    static void stop() {
        shared.close();
    }

    private static Path key(String name, String content) throws IOException {
        Path file = sharedDir.resolve(name);
        Files.writeString(file, content + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
    }

    private static Map<String, String> access(String mode) {
        return Map.of("access", mode, "access.key-file", keyFile.toString());
    }

    private ClientOptions.Builder options(int... nodes) {
        return ClientOptions.builder(Arrays.stream(nodes)
                .mapToObj(id -> "127.0.0.1:" + cluster.node(id).clientPort())
                .collect(Collectors.joining(",")));
    }

    private RaftMqClient holderOfTheKey() throws IOException {
        return RaftMqClient.connect(options(1, 2, 3)
                .credentials(ClusterKey.USER, ClusterKey.read(keyFile).get(0))
                .build());
    }

    private RaftMqClient as(String user, char[] password, int... nodes) {
        return RaftMqClient.connect(options(nodes).credentials(user, password).build());
    }

    private static void refused(FailureCode code, String hint, ThrowingCallable what) {
        assertThatThrownBy(what)
                .isInstanceOfSatisfying(
                        RaftMqException.class,
                        e -> assertThat(e.code()).as("%s", e.getMessage()).isEqualTo(code))
                .hasMessageContaining(hint);
    }

    private static UserChange grant(User.Grants more, User.Grants less) {
        return new UserChange(null, null, more, less);
    }

    private static void prepare(RaftMqClient root) {
        for (String topic : List.of("orders", "invoices", "secrets")) {
            root.admin().createTopic(topic, 1, TopicSettings.defaults());
        }
        root.admin().createUser(new User("billing", false, BILLING), PASSWORD);
    }

    @Test
    void aUserDoesWhatWasGrantedAndNothingElse() throws Exception {
        try (RaftMqClient root = holderOfTheKey();
                Producer all = root.producer()) {
            prepare(root);
            all.send(Message.of("orders", "an order".getBytes(UTF_8)));
            try (RaftMqClient client = as("billing", PASSWORD, 1, 2, 3);
                    Producer producer = client.producer()) {
                producer.send(Message.of("invoices", new byte[1]));
                refused(FailureCode.FORBIDDEN, "--send orders", () -> producer.send(Message.of("orders", new byte[1])));
                refused(FailureCode.FORBIDDEN, "secrets", () -> producer.send(Message.of("secrets", new byte[1])));
                refused(FailureCode.FORBIDDEN, "made-up", () -> producer.send(Message.of("made-up", new byte[1])));
                assertThat(client.admin().listTopics()).containsExactlyInAnyOrder("orders", "invoices");
                refused(
                        FailureCode.FORBIDDEN,
                        "DELETE_TOPIC",
                        () -> client.admin().deleteTopic("orders"));
                refused(
                        FailureCode.FORBIDDEN,
                        "--administrator",
                        () -> client.admin().createUser(new User("mallory", true, User.Grants.NONE), PASSWORD));

                assertThat(receiveOne(client, "billing-eu", "orders")).isEqualTo("an order");
                refused(
                        FailureCode.FORBIDDEN,
                        "LIST_CLIENTS",
                        () -> client.admin().listClients(1));
                refused(
                        FailureCode.FORBIDDEN,
                        "DESCRIBE_PARTITION",
                        () -> client.admin().usage(List.of("orders")));
                refused(FailureCode.FORBIDDEN, "--group shipping", () -> receiveOne(client, "shipping", "orders"));
                refused(FailureCode.FORBIDDEN, "invoices", () -> receiveOne(client, "billing-eu", "invoices"));
                try (PullConsumer reader = client.pullConsumer(PullConsumerOptions.defaults())) {
                    refused(FailureCode.FORBIDDEN, "secrets", () -> reader.assignTopic("secrets"));
                }
            }
        }
    }

    private static String receiveOne(RaftMqClient client, String group, String topic) throws Exception {
        SimpleConsumerOptions options = SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build();
        try (SimpleConsumer consumer = client.simpleConsumer(options)) {
            List<MessageView> got = consumer.receive(1, Duration.ofSeconds(30), Duration.ofSeconds(30));
            got.forEach(consumer::ack);
            return new String(got.get(0).body(), UTF_8);
        }
    }

    @Test
    void whatChangesAboutAUserHoldsForHisOpenConnections() throws Exception {
        try (RaftMqClient root = holderOfTheKey()) {
            prepare(root);
            try (RaftMqClient client = as("billing", PASSWORD, 1, 2, 3);
                    Producer producer = client.producer()) {
                User.Grants orders = new User.Grants(List.of("orders"), List.of(), List.of());
                for (int round = 0; round < 5; round++) {
                    refused(FailureCode.FORBIDDEN, "orders", () -> producer.send(Message.of("orders", new byte[1])));
                    root.admin().alterUser("billing", grant(orders, User.Grants.NONE));
                    producer.send(Message.of("orders", new byte[1]));
                    root.admin().alterUser("billing", grant(User.Grants.NONE, orders));
                    awaitRefusal(producer, "orders", FailureCode.FORBIDDEN);
                }
                root.admin()
                        .alterUser(
                                "billing",
                                new UserChange("another one".toCharArray(), null, User.Grants.NONE, User.Grants.NONE));
                awaitRefusal(producer, "invoices", FailureCode.UNAUTHENTICATED);
            }
            try (RaftMqClient client = as("billing", "another one".toCharArray(), 1, 2, 3);
                    Producer producer = client.producer()) {
                producer.send(Message.of("invoices", new byte[1]));
                root.admin().deleteUser("billing");
                awaitRefusal(producer, "invoices", FailureCode.UNAUTHENTICATED);
            }
        }
    }

    @Test
    void whoSetsTheSamePasswordAgainDisturbsNobody() throws Exception {
        try (RaftMqClient root = holderOfTheKey()) {
            prepare(root);
            try (RaftMqClient client = as("billing", PASSWORD, 1, 2, 3);
                    Producer producer = client.producer()) {
                producer.send(Message.of("invoices", new byte[1]));
                double logins = cluster.metric("raftmq_access_logins_total");
                root.admin().alterUser("billing", new UserChange(PASSWORD, null, User.Grants.NONE, User.Grants.NONE));
                Nodes.await("the producer logged in anew", () -> {
                    producer.send(Message.of("invoices", new byte[1]));
                    return cluster.metric("raftmq_access_logins_total") > logins;
                });
                assertThat(client.admin().listTopics()).contains("invoices");
            }
        }
    }

    /** What is taken away is gone at once where the metadata leads, and on the other nodes as soon as they hear of it. */
    private static void awaitRefusal(Producer producer, String topic, FailureCode code) throws Exception {
        Nodes.await("sends to " + topic + " are refused", () -> {
            try {
                producer.send(Message.of(topic, new byte[1]));
                return false;
            } catch (RaftMqException e) {
                assertThat(e.code()).as("%s", e.getMessage()).isEqualTo(code);
                return true;
            }
        });
    }

    @Test
    void eachNodeAsksWhoSomebodyIsAndPassesHisRequestsOn() throws Exception {
        try (RaftMqClient root = holderOfTheKey()) {
            prepare(root);
            root.admin().createUser(new User("admin", true, User.Grants.NONE), PASSWORD);
        }
        cluster.stop(2);
        cluster.start(2);
        double failedBefore = cluster.metric("raftmq_access_logins_failed_total");
        for (int node = 1; node <= 3; node++) {
            int id = node;
            try (RaftMqClient admin = as("admin", PASSWORD, id)) {
                assertThat(admin.admin().listUsers()).extracting(User::name).containsExactly("admin", "billing");
                assertThat(admin.admin().listGroups()).isEmpty();
            }
            try (RaftMqClient nobody = RaftMqClient.connect(options(id).build())) {
                refused(
                        FailureCode.UNAUTHENTICATED,
                        "requires authentication",
                        () -> nobody.admin().listTopics());
            }
            try (RaftMqClient wrong = as("admin", "wrong".toCharArray(), id)) {
                refused(
                        FailureCode.UNAUTHENTICATED,
                        "wrong user or password",
                        () -> wrong.admin().listTopics());
            }
            try (RaftMqClient unknown = as("nobody", PASSWORD, id)) {
                refused(
                        FailureCode.UNAUTHENTICATED,
                        "wrong user or password",
                        () -> unknown.admin().listTopics());
            }
        }
        assertThat(cluster.metric("raftmq_access_logins_failed_total")).isGreaterThanOrEqualTo(failedBefore + 6);
    }

    @Test
    void aNodeWithAnotherKeyStaysOutAndSaysWhy() throws Exception {
        int http = Nodes.freePort();
        Map<String, String> settings = new HashMap<>(access("require"));
        settings.put("access.key-file", key("other", "x".repeat(40)).toString());
        settings.put("http.port", Integer.toString(http));
        settings.put(
                "cluster.initial",
                String.valueOf(cluster.node(1).view().config().initialNodes().get(0)));
        BrokerNode stranger =
                new BrokerNode(Nodes.config(4, dir.resolve("n4"), settings), (what, cause) -> {}, why -> {});
        Thread starting = new Thread(() -> {
            try {
                stranger.start();
            } catch (StartException | InterruptedException e) {
                assertThat(e).isInstanceOf(InterruptedException.class);
            }
        });
        starting.start();
        try {
            Nodes.await("the node says why it waits", () -> readiness(http).contains("access.key-file must hold"));
        } finally {
            starting.interrupt();
            starting.join();
            stranger.close();
        }
    }

    private static String readiness(int port) throws IOException {
        HttpURLConnection http = (HttpURLConnection)
                URI.create("http://127.0.0.1:" + port + "/health/ready").toURL().openConnection();
        try (var body = http.getResponseCode() < 400 ? http.getInputStream() : http.getErrorStream()) {
            return new String(body.readAllBytes(), UTF_8);
        } catch (ConnectException notYet) {
            return "";
        }
    }

    @Test
    void aRunningClusterGoesOverNodeByNode() throws Exception {
        cluster = new TestCluster(dir, 3, Map.of());
        try (RaftMqClient nobody = RaftMqClient.connect(options(1, 2, 3).build());
                Producer producer = nobody.producer()) {
            nobody.admin().createTopic("orders", 3, TopicSettings.defaults());
            refused(
                    FailureCode.FORBIDDEN,
                    "access=accept",
                    () -> nobody.admin().createUser(new User("mallory", true, User.Grants.NONE), PASSWORD));
            for (int id = 1; id <= 3; id++) {
                cluster.restartWith(id, access("accept"));
                producer.send(Message.of("orders", new byte[1]));
            }
            refused(
                    FailureCode.UNAUTHENTICATED,
                    "requires authentication",
                    () -> nobody.admin().createUser(new User("mallory", true, User.Grants.NONE), PASSWORD));
            try (RaftMqClient root = holderOfTheKey()) {
                root.admin()
                        .createUser(
                                new User("shop", false, new User.Grants(List.of("orders"), List.of(), List.of())),
                                PASSWORD);
            }
            try (RaftMqClient shop = as("shop", PASSWORD, 1, 2, 3);
                    Producer known = shop.producer()) {
                for (int id = 1; id <= 3; id++) {
                    cluster.restartWith(id, access("require"));
                    known.send(Message.of("orders", new byte[1]));
                }
            }
            refused(
                    FailureCode.UNAUTHENTICATED,
                    "requires authentication",
                    () -> nobody.admin().listTopics());
        }
    }

    /** Others cannot show the key yet. Its replicas are needed, so it goes on, and is taken once they can. */
    @Test
    void aNodeThatSkipsARoundWaitsForTheOthers() throws Exception {
        cluster = new TestCluster(dir, 3, Map.of());
        int early = cluster.metaLeader() % 3 + 1;
        cluster.stop(early);
        CompletableFuture<Void> taken = CompletableFuture.runAsync(() -> {
            try {
                cluster.restartWith(early, access("require"));
            } catch (Exception e) {
                throw new CompletionException(e);
            }
        });
        Nodes.await("it runs", () -> cluster.isRunning(early));
        for (int id = 1; id <= 3; id++) {
            if (id != early) {
                cluster.restartWith(id, access("accept"));
            }
        }
        assertThat(taken).succeedsWithin(Duration.ofMinutes(1));
    }
}
