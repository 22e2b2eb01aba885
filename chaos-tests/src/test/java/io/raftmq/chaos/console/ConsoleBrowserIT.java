package io.raftmq.chaos.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.NodeLayout;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Compression;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.wire.scram.ClusterKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** An operator's journeys through the console of three node processes, in one browser, which must log nothing. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(SharedClassArchive.class)
class ConsoleBrowserIT {
    private static final String KEY = "the-cluster-key-of-the-browser-tests";
    private static final String PASSWORD = "correct horse";
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static Browser browser;
    private static ProcessCluster cluster;
    private static RaftMqClient client;
    private static Producer producer;

    @BeforeAll
    static void start(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) throws Exception {
        browser = new Browser(directory.resolve("profile"), NodeLayout.HOST);
        browser.run("console.debug('probe')");
        assertThat(browser.takeLog())
                .as("the log is captured")
                .singleElement()
                .asString()
                .contains("probe");
        Path key = Files.writeString(directory.resolve("key"), KEY);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        cluster = ProcessCluster.of(directory, 3, Map.of("access", "require", "access.key-file", key.toString()));
        cluster.start();
        client = RaftMqClient.connect(ClientOptions.builder(cluster.bootstrap())
                .credentials(ClusterKey.USER, KEY.toCharArray())
                .build());
        producer = client.producer();
        for (String topic : List.of("orders", "jobs", "events", "markup", "payments")) {
            client.admin().createTopic(topic, 1, TopicSettings.defaults());
        }
        client.admin().createUser(new User("boss", true, User.Grants.NONE), PASSWORD.toCharArray());
        User.Grants grants = new User.Grants(List.of("markup"), List.of("markup"), List.of());
        client.admin().createUser(new User("shop", false, grants), PASSWORD.toCharArray());
    }

    @AfterAll
    static void stop() throws Exception {
        try (ProcessCluster nodes = cluster;
                RaftMqClient connection = client;
                Browser window = browser) {
            // Closes those that were started.
        }
    }

    @AfterEach
    void theBrowserLoggedNothing() {
        browser.forgetLogin();
        browser.open("about:blank");
        assertThat(browser.takeLog()).isEmpty();
    }

    @Test
    void aMessageIsFoundTracedAndRedelivered() {
        send("orders", "order-16");
        MessageId id = send("orders", "order-17");
        try (SimpleConsumer consumer = consumer("billing", "orders")) {
            consumer.ack(receive(consumer, 2));
            openAsBoss(1, "/");
            browser.click("[data-nav=MESSAGES]");
            browser.type("#search-topic", "orders");
            browser.type("#search-key", "order-17\n");
            browser.awaitText("#messages", "order-17");
            assertThat(browser.count("#messages [data-row]")).isEqualTo(1);
            browser.press("#messages [data-row] a");
            browser.awaitText("[data-timeline=billing] h2", "Acknowledged");
            assertThat(browser.text("[data-timeline=billing] li")).containsSubsequence("Delivered", "Acknowledged");
            browser.press("[data-timeline=billing] [data-action=message-redeliver]");
            browser.awaitText("dialog .command", "raftmq message redeliver " + id + " --group billing");
            submit("will be redelivered");
            browser.awaitText("[data-timeline=billing] li", "Redelivery requested");
            assertThat(receive(consumer, 1)).extracting(MessageView::id).containsExactly(id);
        }
    }

    @Test
    void deadLettersAreResentBySelectionAndAtARate() {
        List<MessageId> ids = List.of(send("jobs", "a"), send("jobs", "b"), send("jobs", "c"));
        try (SimpleConsumer consumer = consumer("workers", "jobs")) {
            receive(consumer, 3).forEach(message -> consumer.reject(message, "no such account"));
            openAsBoss(2, "/dead-letters");
            browser.press("[data-row=workers] a");
            browser.awaitText("#letters", "no such account");
            browser.press("[data-row='" + ids.get(1) + "'] input");
            browser.press("[data-action=dead-letters-resend]");
            submit("resent: 1");
            assertThat(receive(consumer, 1)).extracting(MessageView::id).containsExactly(ids.get(1));
            browser.await("two are left", () -> browser.count("#letters [data-row]") == 2);
            browser.press("[data-action=dead-letters-resend]");
            browser.type("#field-rate", "1");
            submit("resent: 2");
            assertThat(receive(consumer, 2))
                    .extracting(MessageView::id)
                    .containsExactlyInAnyOrder(ids.get(0), ids.get(2));
            browser.await("none is left", () -> browser.count("#letters [data-row]") == 0);
        }
    }

    @Test
    void aGroupIsResetAfterAPreviewAndAConfirmation() {
        List<MessageId> ids = List.of(send("events", "a"), send("events", "b"));
        try (SimpleConsumer consumer = consumer("audit", "events")) {
            consumer.ack(receive(consumer, 2));
        }
        openAsBoss(3, "/groups");
        browser.press("[data-row=audit] a");
        browser.press("[data-action=group-reset]");
        browser.type("#field-to", "earliest");
        browser.awaitText("dialog .command", "raftmq group reset-offset audit --topic events --to earliest");
        browser.press("#action-preview");
        browser.await("the preview", () -> browser.count("#preview td") > 0);
        assertThat(browser.text("#preview td").split("\\s+")).containsExactly("0", "2", "0", "0", "2");
        browser.type("#field-confirm", "adit\n");
        browser.await(
                "Enter only previews",
                () -> browser.run("return document.getElementById('field-confirm').value")
                        .equals(""));
        browser.type("#field-confirm", "adit");
        browser.press("#action-submit");
        browser.awaitText("dialog .notice", "does not match");
        assertThat(client.admin().groupProgress("audit", "events").get(0).lag()).isZero();
        browser.type("#field-confirm", "audit");
        submit("The offsets are reset");
        browser.awaitText("[data-fact='col.lag'] dd", "2");
        try (SimpleConsumer consumer = consumer("audit", "events")) {
            assertThat(receive(consumer, 2)).extracting(MessageView::id).containsExactlyElementsOf(ids);
        }
    }

    @Test
    void aWrongPasswordAndASendWithoutAGrantAreRefused() {
        browser.open(url(1, "/messages"));
        logIn("shop", "a wrong guess");
        browser.awaitText("#login-failed", "Wrong user or password");
        logIn("shop", PASSWORD);
        browser.awaitText("#whoami", "shop");
        assertThat(browser.text("nav a")).isEqualTo("Messages");
        assertThat(browser.text("#topics [data-row]").strip()).isEqualTo("markup");
        browser.click("[data-action=message-send]");
        browser.type("#field-topic", "payments");
        browser.type("#field-body", "forged");
        browser.press("#action-submit");
        browser.awaitText("dialog .notice.bad", "may neither send to topic payments");
        browser.click("dialog [data-close]");
        browser.click("#logout");
        browser.await("the login page", () -> browser.count("#login-form") == 1);
    }

    @Test
    void aLongSearchCollectsTheMatchesOfAllItsSteps() {
        client.admin().createTopic("haystack", 1, TopicSettings.defaults());
        send("haystack", "needle-1");
        try (Producer compressing = client.producer(
                ProducerOptions.builder().compression(Compression.LZ4).build())) {
            for (int i = 0; i < 23; i++) {
                compressing.send(Message.of("haystack", new byte[3 << 20]));
            }
        }
        send("haystack", "needle-2");
        openAsBoss(1, "/messages?topic=haystack&body=needle");
        browser.awaitText("#search-status", "The search is complete");
        assertThat(browser.text("#messages")).containsSubsequence("needle-1", "needle-2");
        assertThat(browser.count("#messages [data-row]")).isEqualTo(2);
    }

    @Test
    void markupStaysText() {
        String markup = "\"'></pre><img class=injected src=x onerror=alert(1)><script>alert(2)</script>";
        openAsBoss(1, "/messages?topic=markup");
        producer.send(Message.builder("markup")
                .body(markup)
                .tag("<i class=injected>")
                .key("<b>key")
                .property("note", markup)
                .build());
        // It arrives by a refresh, and so passes through the script.
        browser.awaitText("#messages", "<img class=injected");
        assertThat(browser.text("#messages")).contains("<i class=injected>", "<b>key");
        assertThat(browser.count(".injected")).isZero();
        browser.press("#messages [data-row] a");
        browser.awaitText("#body-text", markup);
        assertThat(browser.text("#properties")).contains(markup);
        assertThat(browser.count(".injected, main script")).isZero();
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void anOpenPageFollowsALeaderThatIsKilled() {
        int leader = payments().replicas().get(0);
        send("payments", "before");
        openAsBoss(leader % 3 + 1, "/topics/payments");
        String leaderCell = "#partitions td:nth-child(3)";
        browser.await(
                "the preferred leader",
                () -> makeLeader(leader) && browser.text(leaderCell).contains(Integer.toString(leader)));
        browser.run("window.loadedOnce = true");
        cluster.kill(leader);
        send("payments", "after");
        browser.await("another leader", () -> browser.text(leaderCell).strip().matches("[123&&[^" + leader + "]]"));
        browser.awaitText("[data-fact='nav.messages'] dd", "2");
        assertThat(browser.run("return window.loadedOnce")).isEqualTo(true);
        browser.click("[data-nav=OVERVIEW]");
        browser.awaitText(".notice.bad", "Node " + leader + " is not reporting");
        browser.await("a chart", () -> browser.count("#rates-chart canvas") == 1);
    }

    /** Returns whether the node leads already. A node that has lost its leadership twice gets it back only after five minutes. */
    private static boolean makeLeader(int node) {
        if (payments().leader() == node) {
            return true;
        }
        try {
            client.admin().transferLeader(new TopicPartition("payments", 0), node);
        } catch (RaftMqException refused) {
            System.err.println("no transfer to node " + node + " yet: " + refused.getMessage());
        }
        return false;
    }

    private static TopicDescription.Partition payments() {
        return client.admin()
                .describeTopic("payments")
                .orElseThrow()
                .partitions()
                .get(0);
    }

    private static String url(int node, String path) {
        return "http://" + NodeLayout.HOST + ":" + cluster.layout().node(node).httpPort() + path;
    }

    private static void openAsBoss(int node, String path) {
        browser.open(url(node, path));
        logIn("boss", PASSWORD);
        browser.awaitText("#whoami", "boss");
    }

    private static void logIn(String user, String password) {
        browser.type("#user", user);
        browser.type("#password", password + "\n");
    }

    private static void submit(String result) {
        browser.press("#action-submit");
        browser.awaitText("#action-result", result);
        browser.click("#action-done");
    }

    private static MessageId send(String topic, String key) {
        return producer.send(
                        Message.builder(topic).key(key).body("about " + key).build())
                .messageId();
    }

    private static SimpleConsumer consumer(String group, String topic) {
        return client.simpleConsumer(SimpleConsumerOptions.builder(group)
                .subscribe(topic)
                .startFrom(StartFrom.earliest())
                .build());
    }

    private static List<MessageView> receive(SimpleConsumer consumer, int count) {
        List<MessageView> received = new ArrayList<>();
        Deadline.await(
                PATIENCE,
                () -> {
                    received.addAll(consumer.receive(32, Duration.ofMinutes(5), Duration.ofSeconds(1)));
                    return received.size() >= count;
                },
                () -> count + " messages; received " + received);
        return received;
    }
}
