package io.raftmq.broker.system.access;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.User;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A retry, a dead letter or a trace is no more readable than its original. */
@Tag("cluster")
class CopyAccessTest {
    private static final int PULL = 11;
    private static final int HEARTBEAT = 34;
    private static final int SEND_BACK = 36;
    private static final int NO_PERMISSION = 16;
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private static GuardedGateway gateway;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of("rocketmq.delay-levels", "1s"));
        Nodes.await("the feature level", () -> gateway.image().featureLevel() == FeatureLevel.SUPPORTED);
        gateway.createUser("admin", true, User.Grants.NONE);
        user("support", "*,!payments*");
        user("operator", "*,!payments*", "*");
        user("colleague", "orders", "billing");
        user("pay", "payments", "billing");
        user("auditor", "%DEAD%*,%RETRY%billing");
        consumeAndFail("payments", "billing");
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @ParameterizedTest
    @CsvSource({"support, false", "operator, false", "colleague, false", "pay, true", "auditor, true"})
    void everyWayToReadFollowsTheOriginal(String user, boolean readable) throws Exception {
        Map<String, String> responses = new TreeMap<>();
        for (String path :
                List.of("/api/v1/messages?key=" + RemotingRequests.KEY, "/messages?key=" + RemotingRequests.KEY)) {
            for (String topic : List.of("%25RETRY%25billing", "%25DEAD%25billing")) {
                responses.put(path + topic, get(user, path + "&topic=" + topic).body());
            }
        }
        try (RemotingProbe probe = gateway.loggedIn(user);
                RaftMqClient client = gateway.connect(user, GuardedGateway.PASSWORD)) {
            for (String topic : List.of("%RETRY%billing", "%DLQ%billing")) {
                for (int code : user.equals("auditor") ? List.of(12, 33) : List.of(PULL, 12, 33)) {
                    responses.put(
                            code + topic,
                            new String(
                                    probe.ask(requests(topic, "billing").of(code))
                                            .body(),
                                    UTF_8));
                }
                assertThat(reads(client, TopicNames.toNative(topic))).as(topic).isEqualTo(readable);
            }
        }
        assertThat(responses.keySet())
                .filteredOn(way -> responses.get(way).contains(RemotingRequests.BODY) != readable)
                .isEmpty();
    }

    @Test
    void anotherGroupCannotConsumeTheCopies() throws Exception {
        try (Orders operator = new Orders(gateway.connect("operator", GuardedGateway.PASSWORD))) {
            for (String topic : List.of("%RETRY%billing", "%DEAD%billing")) {
                assertThatThrownBy(() -> {
                            try (SimpleConsumer consumer = operator.consumer("reader" + topic.length(), topic)) {
                                Orders.lease(consumer, 1);
                            }
                        })
                        .hasMessageContaining("--receive " + topic);
            }
        }
    }

    @Test
    void anOpenConnectionLosesACopyTopicWhenItGetsAForbiddenCopy() throws Exception {
        consumeAndFail("parcels", "shipping");
        try (RaftMqClient support = gateway.connect("support", GuardedGateway.PASSWORD);
                RemotingProbe admin = gateway.loggedIn("admin")) {
            assertThat(reads(support, "%DEAD%shipping")).isTrue();
            // No heartbeat has named this topic.
            sendBack(admin, "payments", "shipping", -1);
            assertThat(reads(support, "%DEAD%shipping")).isFalse();
        }
    }

    @Test
    void copiesStayHiddenWhenTheirGroupIsDeletedAndCreatedAgain() throws Exception {
        consumeAndFail("payments-eu", "europe");
        gateway.admin().deleteGroup("europe");
        gateway.admin().deleteTopic("payments-eu");
        try (RaftMqClient support = gateway.connect("support", GuardedGateway.PASSWORD)) {
            assertThat(reads(support, "%DEAD%europe")).isFalse();
            consumeAndFail("orders-eu", "europe");
            assertThat(reads(support, "%RETRY%europe")).isTrue();
            assertThat(reads(support, "%DEAD%europe")).isFalse();
        }
    }

    @Test
    void copiesOfCopiesAndOfUnknownTopicsAreHidden() throws Exception {
        consumeAndFail("complaints", "repair");
        try (RaftMqClient support = gateway.connect("support", GuardedGateway.PASSWORD);
                RemotingProbe admin = gateway.loggedIn("admin")) {
            sendBack(admin, "%DLQ%billing", "repair", -1);
            assertThat(reads(support, "%DEAD%repair")).isFalse();
            for (String topic : List.of("RMQ_SYS_TRACE_TOPIC", "%DLQ%unregistered")) {
                Nodes.await(
                        "a send",
                        () -> admin.ask(new RemotingRequests(topic, "none", "host@1", 0).of(310))
                                        .code()
                                == 0);
                assertThat(reads(support, TopicNames.toNative(topic))).as(topic).isFalse();
            }
        }
    }

    @Test
    void aMemberGetsTheRetriesOfItsOwnTopicAndTheOthersAreKept() throws Exception {
        consumeAndFail("payments-us", "mixed");
        consumeAndFail("orders-us", "mixed");
        user("member", "orders-us", "mixed");
        RemotingRequests retries = requests("%RETRY%mixed", "mixed");
        try (RemotingProbe member = gateway.loggedIn("member")) {
            assertThat(member.ask(retries.of(PULL)).code())
                    .as("before it has joined")
                    .isEqualTo(NO_PERMISSION);
            assertThat(member.ask(retries.of(HEARTBEAT)).code()).isZero();
            Map<String, String> pull = new HashMap<>(retries.of(PULL).fields());
            for (int seconds = 0; seconds < 120; seconds += 20) {
                assertThat(member.ask(Command.request(PULL, pull)).number("nextBeginOffset", 0))
                        .as("while a permitted member may be restarting")
                        .isZero();
                Thread.sleep(20_000);
                assertThat(member.ask(retries.of(HEARTBEAT)).code()).isZero();
            }
            StringBuilder delivered = new StringBuilder();
            Nodes.await("a retry", () -> {
                Command response = member.ask(Command.request(PULL, pull));
                String next = response.text("nextBeginOffset", pull.get("queueOffset"));
                pull.putAll(Map.of("queueOffset", next, "commitOffset", next));
                return !delivered.append(new String(response.body(), UTF_8)).isEmpty();
            });
            assertThat(delivered).contains("orders-us").doesNotContain("payments-us");
            sendBack(member, "%RETRY%mixed", "mixed", 1);
        }
        assertThat(gateway.admin()
                        .deadLetters("mixed", DeadLetterFilter.all(), null, 10)
                        .letters())
                .filteredOn(letter -> letter.topic().equals("%RETRY%mixed"))
                .singleElement()
                .satisfies(letter -> assertThat(letter.message().properties()).containsValue("payments-us"));
    }

    @Test
    void aMemberWithSomeOfTheTopicsKeepsItsDeadLettersAndItsLedger() throws Exception {
        consumeAndFail("payments-uk", "partial");
        consumeAndFail("orders-uk", "partial");
        user("clerk", "orders-uk", "partial");
        try (RemotingProbe probe = gateway.loggedIn("clerk");
                RaftMqClient client = gateway.connect("clerk", GuardedGateway.PASSWORD)) {
            sendBack(probe, "orders-uk", "partial", -1);
            assertThat(reads(client, "%DEAD%partial")).isFalse();
            HttpResponse<String> ledger = get("clerk", "/api/v1/groups/partial/ledger");
            assertThat(ledger.statusCode()).as(ledger.body()).isEqualTo(200);
            Nodes.await(
                    "a dead letter", () -> !topicsOfLetters(client, "partial").isEmpty());
            assertThat(topicsOfLetters(client, "partial")).containsOnly("orders-uk");
        }
    }

    private static List<String> topicsOfLetters(RaftMqClient client, String group) {
        return client.admin().deadLetters(group, DeadLetterFilter.all(), null, 10).letters().stream()
                .map(letter -> letter.topic())
                .toList();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/api/v1/groups/billing",
                "/api/v1/groups/billing/ledger",
                "/api/v1/groups/billing/current",
                "/api/v1/groups/billing/lag",
                "/groups/billing"
            })
    void aGroupsUserSeesItsFigures(String path) throws Exception {
        Nodes.await("the figures", () -> get("admin", path).statusCode() == 200);
        HttpResponse<String> own = get("pay", path);
        assertThat(own.statusCode()).as(own.body()).isEqualTo(200);
        HttpResponse<String> foreign = get("support", path);
        assertThat(foreign.statusCode()).isEqualTo(403);
        assertThat(foreign.body()).contains("--group billing");
    }

    @Test
    void aLagNeedsTheGrantOnItsTopic() throws Exception {
        assertThat(get("colleague", "/api/v1/groups/billing/lag?topic=payments").statusCode())
                .isEqualTo(403);
    }

    /** Creates the topic with one message, of which a classic member makes a retry and a dead letter before it leaves. */
    private static void consumeAndFail(String topic, String group) throws Exception {
        try (RemotingProbe admin = gateway.loggedIn("admin")) {
            gateway.populate(admin, topic, group, "host@" + topic);
            sendBack(admin, topic, group, 1);
            sendBack(admin, topic, group, -1);
        }
        TopicPartition retries = new TopicPartition("%RETRY%" + group, 0);
        Nodes.await("the retry", () -> gateway.admin().message(retries, 0).isPresent());
        Nodes.await(
                "no members",
                () -> gateway.admin()
                        .describeGroup(group)
                        .orElseThrow()
                        .members()
                        .isEmpty());
    }

    private static void sendBack(RemotingProbe probe, String topic, String group, int delayLevel) throws IOException {
        Command response = probe.ask(requests(topic, group).of(SEND_BACK, "delayLevel", Integer.toString(delayLevel)));
        assertThat(response.code()).as(response.remark()).isZero();
    }

    private static RemotingRequests requests(String topic, String group) {
        return new RemotingRequests(
                topic,
                group,
                "host@1",
                gateway.image().topic(TopicNames.toNative(topic)).orElseThrow().uid());
    }

    private static boolean reads(RaftMqClient client, String topic) {
        try {
            assertThat(client.admin().message(new TopicPartition(topic, 0), 0)).isPresent();
            return true;
        } catch (RaftMqException e) {
            assertThat(e.code()).isEqualTo(FailureCode.FORBIDDEN);
            return false;
        }
    }

    private static HttpResponse<String> get(String user, String path) throws Exception {
        byte[] login = (user + ":" + new String(GuardedGateway.PASSWORD)).getBytes(UTF_8);
        URI uri = URI.create("http://127.0.0.1:" + gateway.node.httpPort() + path);
        return HTTP.send(
                HttpRequest.newBuilder(uri)
                        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private static void user(String name, String receive, String... groups) {
        gateway.createUser(name, false, new User.Grants(List.of(), List.of(receive.split(",", -1)), List.of(groups)));
    }
}
