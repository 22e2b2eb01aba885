package io.raftmq.broker.system.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.client.Message;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What RocketMQ's tools see of native clients, and what a user with some grants sees. */
@Tag("cluster")
class GatewayToolsTest {
    private static GuardedGateway gateway;
    private static RemotingProbe admin;
    private static RaftMqClient client;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of());
        gateway.createUser("admin", true, User.Grants.NONE);
        admin = gateway.loggedIn("admin");
        client = gateway.connect("admin", GuardedGateway.PASSWORD);
    }

    @AfterAll
    static void stop() throws Exception {
        client.close();
        admin.close();
        gateway.close();
    }

    private static String body(RemotingProbe probe, Command request) throws Exception {
        Command response = probe.ask(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return new String(response.body(), UTF_8);
    }

    private static Command unforcedReset(RemotingRequests requests, long offset) {
        return Command.request(
                222,
                Map.of(
                        "topic",
                        requests.topic(),
                        "group",
                        requests.group(),
                        "timestamp",
                        "0",
                        "offset",
                        "" + offset,
                        "isForce",
                        "false"));
    }

    private static RemotingRequests fill(String topic, String group, List<String> bodies) {
        gateway.admin().createTopic(topic, 1, TopicSettings.defaults());
        try (Producer producer = client.producer()) {
            bodies.forEach(body -> producer.send(
                    Message.builder(topic).key(RemotingRequests.KEY).body(body).build()));
        }
        return new RemotingRequests(topic, group, "none", 0);
    }

    @Test
    void aSharedGroupShowsItsMembersAndUnacknowledgedMessagesAndCanBeReset() throws Exception {
        RemotingRequests requests = fill("jobs", "workers", List.of("a", "b", "c", "d"));
        try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("workers")
                .subscribe("jobs")
                .startFrom(StartFrom.earliest())
                .build())) {
            List<MessageView> leased = new ArrayList<>();
            Nodes.await("the messages", () -> {
                leased.addAll(consumer.receive(4, Duration.ofMinutes(10), Duration.ofSeconds(1)));
                return leased.size() == 4;
            });
            consumer.ack(leased.get(2));

            assertThat(body(admin, requests.of(208)))
                    .contains("\"brokerOffset\":4,\"consumerOffset\":1,\"pullOffset\":4");
            assertThat(body(admin, requests.of(203)))
                    .contains("\"language\":\"OTHER\"", "CLUSTERING", "\"subString\":\"*\"");
            assertThat(body(admin, requests.of(300))).isEqualTo("{\"groupList\":[\"workers\"]}");

            body(admin, unforcedReset(requests, 3));
            assertThat(body(admin, requests.of(208)))
                    .as("messages 0 and 1 are not skipped")
                    .contains("\"consumerOffset\":1,\"pullOffset\":4");
            body(admin, unforcedReset(requests, 0));
            assertThat(body(admin, requests.of(208))).contains("\"consumerOffset\":0,\"pullOffset\":0");
        }
        assertThat(body(admin, requests.of(222, "offset", "3"))).endsWith("\"topic\":\"jobs\"}:3}}");
        assertThat(body(admin, requests.of(208))).contains("\"consumerOffset\":3,\"pullOffset\":3");
        assertThat(admin.ask(requests.of(222, "offset", "5")).remark()).contains("spans 0 to 4");
        assertThat(admin.ask(requests.of(222, "group", "misspelt")).code()).isEqualTo(26);
    }

    @Test
    void aQueryReturnsTheNewestMatchesThatFitAResponse() throws Exception {
        RemotingRequests requests = fill(
                "scans",
                "none",
                List.of(
                        "first" + "x".repeat(3 << 20),
                        "second" + "x".repeat(3 << 20),
                        "third" + "x".repeat(3 << 20),
                        "fourth"));

        assertThat(body(admin, requests.of(12)).replace("x", ""))
                .containsSubsequence("second", "third", "fourth")
                .doesNotContain("first");
        assertThat(body(admin, requests.of(12, "maxNum", "1")))
                .contains("fourth")
                .doesNotContain("third");
    }

    @Test
    void aMessageIsFoundByAnyOfManyKeys() throws Exception {
        RemotingRequests requests = fill("parcels", "none", List.of("a"));
        String keys = IntStream.range(0, 500).mapToObj(i -> "k" + i).collect(Collectors.joining(" "));
        body(admin, requests.of(310, "properties", RemotingSamples.properties("KEYS", keys)));

        for (String key : List.of("k0", "k16", "k499")) {
            assertThat(body(admin, requests.of(12, "key", key))).containsOnlyOnce(keys);
            assertThat(gateway.admin().find(MessageQuery.byKey("parcels", key))).hasSize(1);
        }
    }

    @Test
    void listsShowOnlyWhatIsGranted() throws Exception {
        gateway.createUser("clerk", false, new User.Grants(List.of(), List.of("ledger"), List.of("clerks")));
        RemotingRequests granted = fill("ledger", "clerks", List.of("a"));
        RemotingRequests other = fill("secrets", "spies", List.of("a"));
        for (Command change : List.of(
                granted.of(200),
                other.of(200),
                granted.of(222),
                granted.of(222, "topic", "secrets"),
                granted.of(222, "group", "spies"))) {
            body(admin, change);
        }
        assertThat(body(admin, granted.of(343))).contains("ledger", "secrets");
        assertThat(body(admin, granted.of(300))).contains("clerks", "spies");

        try (RemotingProbe clerk = gateway.probe("clerk")) {
            for (int code : new int[] {21, 201, 206, 224, 300, 343}) {
                assertThat(body(clerk, granted.of(code)))
                        .containsAnyOf("ledger", "clerks")
                        .doesNotContain("secrets", "spies");
            }
            assertThat(body(clerk, Command.request(208, Map.of("consumerGroup", "clerks"))))
                    .contains("ledger")
                    .doesNotContain("secrets");
        }
    }
}
