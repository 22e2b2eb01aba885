package io.raftmq.broker.system.admin;

import static io.raftmq.broker.NodeInternals.routerOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.RestClient.Reply;
import io.raftmq.broker.monitor.stats.Snapshots;
import io.raftmq.broker.web.http.Router;
import io.raftmq.broker.web.http.WebServer;
import io.raftmq.broker.web.rest.RestApi;
import io.raftmq.client.ClaimKey;
import io.raftmq.client.Message;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.User;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** The HTTP API on one node that requires a login. {@link RestClient} checks each response against the OpenAPI document. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RestApiTest {

    private static GuardedGateway cluster;
    private static RestClient api;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of());
        for (User user : List.of(
                new User("boss", true, User.Grants.NONE),
                new User("watcher", false, User.Grants.NONE, false, true),
                new User("sender", false, new User.Grants(List.of("guarded"), List.of(), List.of())))) {
            cluster.admin().createUser(user, GuardedGateway.PASSWORD);
        }
        api = new RestClient(cluster.node.httpPort());
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static Reply ok(String line) throws Exception {
        return ok(line, "");
    }

    private static Reply ok(String line, String json) throws Exception {
        Reply reply = api.call("boss", line, json);
        assertThat(reply.status()).as("%s: %s", line, reply).isBetween(200, 202);
        return reply;
    }

    private static void refused(int status, String message, String line, String json) throws Exception {
        assertThat(api.call("boss", line, json).toString())
                .as(line)
                .startsWith(status + " ")
                .contains(message);
    }

    private static void topic(String name, int partitions) throws Exception {
        ok("POST /topics", "{'name': '" + name + "', 'partitions': " + partitions + "}");
        Nodes.await("leaders", () -> lag("none/lag?topic=" + name).has("lag"));
    }

    private static Reply receive(String group, String topic) throws Exception {
        return ok("POST /groups/" + group + "/receive", "{'topic': '" + topic + "', 'wait': '1m', 'lease': '10m'}");
    }

    private static String receipt(Reply received) {
        return "'receipt': '" + received.text("/messages/0/receipt") + "'";
    }

    /** One key of all items, fetched one item per page. */
    private static List<String> paged(String target, String key) throws Exception {
        List<String> values = new ArrayList<>();
        JsonNode page = null;
        while (page == null || !page.path("next").isNull()) {
            page = ok("GET " + target + (target.contains("?") ? "&" : "?") + "limit=1&after="
                            + (page == null ? "" : page.path("next").asText()))
                    .json();
            assertThat(page.path("items").size()).isLessThanOrEqualTo(1);
            page.path("items").forEach(item -> values.add(item.path(key).asText()));
            assertThat(values).hasSizeLessThan(500);
        }
        return values;
    }

    /** A node's report is cached, so it can lack a partition that has just elected its leader. */
    private static void awaitCompleteStatistics() throws Exception {
        Nodes.await("complete statistics", () -> {
            var stats = cluster.node.view().stats().freshCluster().get();
            return stats.isComplete() && stats.missingNodes().isEmpty();
        });
    }

    private static JsonNode lag(String target) throws Exception {
        cluster.node.view().stats().freshCluster().get();
        return api.call("watcher", "GET /groups/" + target, "").json();
    }

    @Test
    void aCanaryIsSetUpAndShown() throws Exception {
        topic("trials", 1);
        ok("PATCH /groups/testers", "{'canaryProperty': 'ring'}");
        Nodes.awaitMetadataSpread(List.of(cluster.node));
        ok("POST /groups/testers/receive", "{'topic': 'trials', 'filter': 'sql: ring = 1', 'wait': '0s'}");
        assertThat(ok("GET /groups/testers").text("/canaryProperty")).isEqualTo("ring");
        assertThat(ok("GET /groups/testers").text("/canaries/0/filter")).isEqualTo("sql: ring = 1");
        refused(400, "only canaries", "PATCH /groups/testers", "{'canaryProperty': 'none'}");
    }

    @Test
    void liteTopicsAreSetUpAndSentTo() throws Exception {
        topic("chats", 1);
        ok("PATCH /topics/chats", "{'lite': true}");
        assertThat(ok("GET /topics/chats").text("/lite")).isEqualTo("true");
        ok("PATCH /groups/chatters", "{'liteBindTopic': 'chats', 'liteResetOnUnsubscribe': true}");
        assertThat(ok("GET /groups/chatters").text("/lite/resetOnUnsubscribe")).isEqualTo("true");
        refused(400, "canary", "PATCH /groups/chatters", "{'canaryProperty': 'env'}");

        refused(400, "must name one", "POST /topics/chats/messages", "{'body': 'x'}");
        refused(400, "1 to 64", "POST /topics/chats/messages", "{'body': 'x', 'liteTopic': 'a b'}");
        ok("POST /topics/chats/messages", "{'body': 'x', 'liteTopic': 'a'}");
        ok("PATCH /topics/chats", "{'lite': false}");
        refused(400, "topic alter chats --lite", "POST /topics/chats/messages", "{'body': 'x', 'liteTopic': 'a'}");
        ok("POST /topics/chats/messages", "{'body': 'x', 'messageGroup': 'a'}");
        ok("POST /topics/chats/messages", "{'body': 'x'}");
        cluster.admin().deleteGroup("chatters");
        cluster.admin().deleteTopic("chats");
    }

    @Test
    void theDocumentListsExactlyTheRoutes() {
        assertThat(routerOf(cluster.node).routes().stream()
                        .filter(route -> route.pattern().startsWith("/api/v1/")
                                && !route.pattern().endsWith("openapi.json"))
                        .map(route -> route.method() + " " + route.pattern()))
                .containsExactlyInAnyOrderElementsOf(api.operations.stream()
                        .map(each -> each.method() + " /api/v1" + each.pattern())
                        .toList());
        assertThat(api.operations).extracting(RestClient.Operation::id).doesNotHaveDuplicates();
        assertThat(api.document.findValuesAsText("$ref"))
                .isNotEmpty()
                .allMatch(ref -> api.document.at(ref.substring(1)).isObject());
    }

    @Test
    void everyOperationChecksPermissionsAndParameters() throws Exception {
        topic("guarded", 1);
        String id = ok("POST /topics/guarded/messages", "{'body': 'secret'}").text("/id");
        String held = api.call("sender", "POST /topics/guarded/messages", "{'body': 'secret', 'delay': '1h'}")
                .text("/id");
        RestContract contract =
                new RestContract(api, id, held, receive("guards", "guarded").text("/messages/0/receipt"));
        ok("POST /topics", "{'name': 'dialogs', 'partitions': 1, 'lite': true}");
        ok("PATCH /groups/sessions", "{'liteBindTopic': 'dialogs'}");
        ok("POST /topics/dialogs/messages", "{'body': 'x', 'liteTopic': 'fresh'}");
        refused(409, "WRONG_GROUP_MODE", "POST /groups/sessions/receive", "{'topic': 'dialogs', 'wait': '1m'}");
        assertThat(ok("GET /groups/sessions/lite?name=fresh").text("/lag")).isEqualTo("1");
        assertThat(ok("POST /groups/sessions/reset-lite", "{'name': 'fresh', 'to': 'latest'}")
                        .text("/lag"))
                .isEqualTo("0");
        ok("POST /nodes/1/scrub", "{'rate': '100MiB'}");
        awaitCompleteStatistics();
        contract.checkPermissions();
        contract.checkParameters();
        assertThat(api.call("sender", "POST /topics/other/messages", "{'body': ''}")
                        .status())
                .isEqualTo(403);
    }

    @Test
    void settingsAreOverriddenAndMovesPlanned() throws Exception {
        ok("PATCH /config", "{'node': 1, 'set': {'scrub.rate': '3MiB'}}");
        assertThat(ok("GET /nodes/1/config").toString()).contains("\"value\":\"3MiB\",\"origin\":\"NODE_OVERRIDE\"");
        ok("PATCH /config", "{'node': 1, 'unset': ['scrub.rate']}");
        refused(400, "cannot be changed", "PATCH /config", "{'set': {'access': 'off'}}");
        assertThat(ok("GET /cluster/rebalance").text("/nodes/0/node")).isEqualTo("1");
        assertThat(ok("POST /cluster/rebalance", "{'maxConcurrent': 2}").json().path("moves"))
                .isEmpty();
        assertThat(ok("DELETE /cluster/rebalance").text("/queued")).isEqualTo("0");
        assertThat(ok("GET /cluster/moves").text("/moving")).isEqualTo("0");
        topic("resized", 1);
        assertThat(api.call("boss", "PATCH /topics/resized", "{'replicationFactor': 2}")
                        .toString())
                .contains("too few nodes");
    }

    @Test
    void messagesKeepTheirBytesAndArePaged() throws Exception {
        topic("stored", 2);
        byte[] binary = {0, (byte) 0xff, '\n'};
        String raw = api.call(
                        "boss",
                        "POST /topics/stored/messages/raw?partition=0&key=k&key=j&property=a%3Db%3Dc&tag=t",
                        "application/octet-stream",
                        binary)
                .text("/id");
        assertThat(ok("GET /messages/" + raw + "/body").bytes()).isEqualTo(binary);
        JsonNode shown = ok("GET /topics/stored/partitions/0/messages/0").json();
        assertThat(shown.toString())
                .contains("\"offset\":\"0\"", "[\"k\",\"j\"]", "{\"a\":\"b=c\"}", "\"AP8K\"")
                .doesNotContain("\"body\"");
        Reply batch = ok(
                "POST /topics/stored/messages/batch",
                "{'messages': [{'body': 'é', 'partition': 0, 'keys': ['k']}, {'bodyBase64': '', 'partition': 1},"
                        + " {'body': 'a', 'partition': 0, 'keys': ['k'], 'delay': '2h'}, {'body': 'b', 'partition': 0, 'keys': ['k'], 'delay': '1h'}, {'body': 'c', 'partition': 1, 'delay': '1h'}]}");
        List<String> ids = batch.json().findValuesAsText("id");
        assertThat(ok("GET /messages/" + ids.get(0)).text("/body")).isEqualTo("é");
        assertThat(paged("/topics/stored/messages", "id")).containsExactly(raw, ids.get(0), ids.get(1));
        assertThat(paged("/topics/stored/messages?key=k", "id"))
                .containsExactly(ids.get(2), ids.get(3), raw, ids.get(0));
        assertThat(ok("GET /messages?topic=stored&filter=t").text("/items/0/id"))
                .isEqualTo(raw);
        assertThat(paged("/topics/stored/messages?filter=t", "id")).containsExactly(raw);
        assertThat(paged("/topics/stored/timers", "id")).containsExactly(ids.get(3), ids.get(2), ids.get(4));
        ok("DELETE /timers/" + ids.get(2));
        assertThat(paged("/topics/stored/timers?partition=0", "id")).containsExactly(ids.get(3));
        assertThat(ok("GET /topics/stored/audit").text("/lost")).isEqualTo("0");

        String keyed = "{'body': 'x', 'delay': '1h', 'timerKey': 'a/b é'}";
        String replaced = ok("POST /topics/stored/messages", keyed).text("/id");
        String pending = ok("POST /topics/stored/messages", keyed).text("/id");
        assertThat(paged("/topics/stored/timers", "id")).contains(pending).doesNotContain(replaced);
        assertThat(paged("/topics/stored/timers?keys=true", "timerKey")).containsOnlyOnce("a/b é");
        assertThat(api.call("watcher", "GET /topics/stored/timers?keys=true", "")
                        .status())
                .isEqualTo(403);
        for (String count : List.of("1", "0")) {
            assertThat(ok("DELETE /topics/stored/timers?key=a%2Fb%20%C3%A9").text("/cancelled"))
                    .isEqualTo(count);
        }
        assertThat(paged("/topics/stored/timers", "id")).containsExactly(ids.get(3), ids.get(4));

        String once = "{'body': 'x', 'dedupeKey': 'once'}";
        assertThat(ok("POST /topics/stored/messages", once).text("/duplicate")).isEqualTo("false");
        assertThat(ok("POST /topics/stored/messages", once).text("/duplicate")).isEqualTo("true");
        refused(
                400,
                "messages[1]: parameter 'tga'",
                "POST /topics/stored/messages/batch",
                "{'messages': [{'body': 'x'}, {'body': 'x', 'tga': 't'}]}");
        assertThat(ok("GET /topics/stored").text("/messages")).isEqualTo("4");
        refused(
                207,
                "\"failed\":1",
                "POST /topics/stored/messages/batch",
                "{'messages': [{'body': 'x'}, {'body': 'x', 'deliverAt': '2199-01-01T00:00:00Z'}]}");
        refused(400, "'bodyBase64' is invalid", "POST /topics/stored/messages", "{'bodyBase64': '*'}");
        refused(400, "'priority' must be", "POST /topics/stored/messages", "{'body': '', 'priority': 999}");
        refused(400, "no zone", "GET /topics/stored/messages?from=2026-01-31T12:00:00", "");
        refused(400, "'tag' is in the query", "POST /topics/stored/messages?tag=t", "{'body': ''}");
        refused(404, "there is no message", "GET /topics/stored/partitions/0/messages/99", "");
        assertThat(ok("POST /topics/stored/trim", "{'partition': 0, 'before': '1'}")
                        .text("/messages"))
                .isEqualTo("1");
        assertThat(ok("POST /topics/stored/empty").text("/messages")).isEqualTo("4");
    }

    @Test
    void aLongPollGetsAMessageThatIsRenewedRetriedRejectedAndResent() throws Exception {
        topic("work", 1);
        assertThat(ok("POST /groups/workers/receive", "{'topic': 'work', 'wait': '0s'}")
                        .json()
                        .path("messages"))
                .isEmpty();
        FutureTask<Reply> poll = new FutureTask<>(() -> receive("workers", "work"));
        new Thread(poll).start();
        String id = ok("POST /topics/work/messages", "{'body': 'one'}").text("/id");
        String renewed = ok("POST /groups/workers/renew", "{" + receipt(poll.get()) + ", 'lease': '1h'}")
                .text("/receipt");
        ok("POST /groups/workers/retry", "{'receipt': '" + renewed + "', 'delay': '0s'}");
        Reply second = receive("workers", "work");
        assertThat(second.text("/messages/0/attempt")).isEqualTo("2");
        refused(409, "LEASE_EXPIRED", "POST /groups/workers/ack", "{'receipts': ['" + renewed + "']}");
        ok("POST /groups/workers/reject", "{" + receipt(second) + ", 'note': 'bad'}");
        String other = ok("POST /topics/work/messages", "{'body': 'two'}").text("/id");
        ok("POST /groups/workers/reject", "{" + receipt(receive("workers", "work")) + "}");

        assertThat(paged("/groups/workers/dead-letters", "id")).containsExactly(id, other);
        assertThat(ok("GET /groups/workers/dead-letters/" + id).text("/message/body"))
                .isEqualTo("one");
        assertThat(ok("GET /messages/" + id + "/trace").text("/groups/0/place")).isEqualTo("DEAD");
        refused(400, "'all' must be true", "DELETE /groups/workers/dead-letters", "");
        assertThat(ok("DELETE /groups/workers/dead-letters?id=" + other).text("/deleted"))
                .isEqualTo("1");
        assertThat(ok("POST /groups/workers/dead-letters/resend", "{'all': true}")
                        .text("/resent"))
                .isEqualTo("1");
        ok(
                "POST /groups/workers/ack",
                "{'receipts': ['" + receive("workers", "work").text("/messages/0/receipt") + "']}");
        assertThat(ok("GET /groups/workers").text("/lag")).isEqualTo("0");
        var ledger = ok("GET /groups/workers/ledger?topic=work");
        assertThat(Stream.of("total", "acknowledged", "deadLettered", "discrepancy")
                        .map(part -> ledger.text("/topics/0/counts/" + part)))
                .containsExactly("2", "1", "1", "0");
        assertThat(ok("POST /messages/" + id + "/redeliver", "{'group': 'workers'}")
                        .text("/offered"))
                .isEqualTo("true");
        assertThat(receive("workers", "work").text("/messages/0/id")).isEqualTo(id);
    }

    @Test
    void anUnknownTopicIsRefusedAndLeavesTheSubscriptionAlone() throws Exception {
        topic("spelled", 1);
        ok("POST /groups/careful/receive", "{'topic': 'spelled', 'wait': '0s'}");
        String receive = "POST /groups/careful/receive";
        refused(404, "no topic speled", receive, "{'topic': 'speled', 'wait': '0s'}");
        refused(404, "no topic speled", receive, "{'subscriptions': {'spelled': '*', 'speled': '*'}, 'wait': '0s'}");
        refused(404, "no consumer group carefull", receive, "{'topic': '%DLQ%carefull', 'wait': '0s'}");
        ok("POST /groups/undertaker/receive", "{'topic': '%DLQ%careful', 'wait': '0s'}");
        assertThat(Stream.of(
                                "GET /groups/careful?topic=speled|",
                                "GET /groups/careful/claim?topic=speled&key=k|",
                                "DELETE /groups/careful/claim?topic=speled&key=k|",
                                "GET /groups/careful/dead-letters?topic=speled|",
                                "DELETE /groups/careful/dead-letters?topic=speled|",
                                "GET /groups/carefull/dead-letters|",
                                "GET /groups/carefull/ledger|",
                                "GET /groups/careful/ledger?topic=speled|",
                                "POST /groups/careful/dead-letters/resend|{'topic': 'speled'}",
                                "POST /groups/careful/skip|{'topic': 'speled'}",
                                "POST /groups/careful/reset-offset|{'topic': 'speled', 'to': '0', 'partition': 0}",
                                "GET /topics/speled/messages|",
                                "GET /topics/speled/partitions/0/messages/0|",
                                "GET /topics/speled/audit|",
                                "GET /topics/speled/timers|",
                                "GET /topics/speled/transactions|")
                        .map(each -> each.split("\\|", -1)))
                .allSatisfy(each -> refused(404, "UNKNOWN_", each[0], each[1]));
        assertThat(cluster.admin().describeGroup("careful").orElseThrow().subscriptions())
                .containsOnlyKeys("spelled");
        assertThat(cluster.admin().listTopics()).doesNotContain("speled");
    }

    @Test
    void everyViewShowsTheSameLag() throws Exception {
        topic("before", 2);
        topic("after", 1);
        ok("POST /groups/mover/receive", "{'topic': 'after', 'wait': '0s'}");
        ok(
                "POST /topics/before/messages/batch",
                "{'messages': [{'body': '1', 'partition': 0}, {'body': '2', 'partition': 0}, {'body': '3', 'partition': 1}]}");
        ok(
                "POST /groups/mover/ack",
                "{'receipts': ['" + receive("mover", "before").text("/messages/0/receipt") + "']}");
        ok("PATCH /topics/before", "{'partitions': 3}");
        ok("POST /topics/before/messages", "{'body': 'in a partition that the group has not started', 'partition': 2}");
        Nodes.await("the lag", () -> lag("mover/lag").path("lag").intValue() == 3);
        assertThat(ok("GET /groups/mover").text("/lag")).isEqualTo("3");
        assertThat(ok("GET /topics/before").text("/groups/0/lag")).isEqualTo("3");

        cluster.admin()
                .createUser(
                        new User("mover", false, new User.Grants(List.of(), List.of("after"), List.of("mover"))),
                        GuardedGateway.PASSWORD);
        try (RaftMqClient client = cluster.connect("mover", GuardedGateway.PASSWORD);
                SimpleConsumer next = client.simpleConsumer(SimpleConsumerOptions.builder("mover")
                        .subscribe("after")
                        .revision(1)
                        .build())) {
            assertThat(next.receive(1, Duration.ofMinutes(1), Duration.ZERO)).isEmpty();
            Nodes.await(
                    "no lag in the former topic",
                    () -> lag("mover/lag").path("lag").asInt(-1) == 0);
            assertThat(ok("GET /topics/before").text("/groups/0/lag")).isEqualTo("0");
            assertThat(lag("mover/lag?topic=before").path("lag").intValue()).isEqualTo(3);
        }
    }

    @Test
    void aConsumerReturnsToAFilterThatWasReplaced() throws Exception {
        topic("colors", 1);
        for (String tag : List.of("red", "blue", "red", "blue")) {
            ok("POST /topics/colors/messages", "{'body': '" + tag + "', 'tag': '" + tag + "'}");
            Reply received = ok(
                    "POST /groups/painter/receive",
                    "{'topic': 'colors', 'filter': '" + tag + "', 'wait': '1m', 'lease': '10m'}");
            assertThat(received.text("/messages/0/body")).isEqualTo(tag);
        }
    }

    @Test
    void onlyAGroupsMembersAddToItsCounters() throws Exception {
        topic("counted", 1);
        ok("POST /topics/counted/messages", "{'body': 'one'}");
        TopicPartition partition = new TopicPartition("counted", 0);
        PullConsumerOptions options =
                PullConsumerOptions.builder().group("owners").build();
        for (String user : List.of("strangers", "owners")) {
            cluster.admin()
                    .createUser(
                            new User(user, false, new User.Grants(List.of(), List.of("counted"), List.of(user))),
                            GuardedGateway.PASSWORD);
            try (RaftMqClient client = cluster.connect(user, GuardedGateway.PASSWORD);
                    PullConsumer reader = client.pullConsumer(options)) {
                reader.assign(List.of(partition));
                reader.seek(partition, 0);
                Nodes.await(
                        "the message", () -> !reader.poll(Duration.ofSeconds(1)).isEmpty());
                if (user.equals("owners")) {
                    reader.commit(Map.of(partition, 1L));
                }
            }
            cluster.admin().deleteUser(user);
        }
        Nodes.await("the group's counter", () -> delivered("owners") > 0);
        assertThat(delivered("owners")).isEqualTo(1);
    }

    private static double delivered(String group) throws IOException {
        try (InputStream in = URI.create("http://127.0.0.1:" + cluster.node.httpPort() + "/metrics")
                .toURL()
                .openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith("raftmq_consumer_messages_out_total{group=\"" + group + '"'))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    @Test
    void aPageOfLargeDeadLettersEndsEarly() throws Exception {
        topic("large", 1);
        for (int i = 0; i < 4; i++) {
            ok("POST /topics/large/messages", "{'body': '" + "x".repeat(3 << 20) + "'}");
            ok("POST /groups/heavy/reject", "{" + receipt(receive("heavy", "large")) + "}");
        }

        Reply first = ok("GET /groups/heavy/dead-letters");
        assertThat(first.json().path("items")).hasSize(3);
        JsonNode rest = ok("GET /groups/heavy/dead-letters?after=" + first.text("/next"))
                .json();
        assertThat(rest.path("items")).hasSize(1);
        assertThat(rest.path("next").isNull()).isTrue();
    }

    @Test
    void lagCountsForANewGroupAndFollowsResets() throws Exception {
        topic("jobs", 1);
        ok("POST /topics/jobs/messages/batch", "{'messages': [{'body': '1'}, {'body': '2'}, {'body': '3'}]}");
        Nodes.await(
                "lag of a new group",
                () -> lag("scaled/lag?topic=jobs").path("active").intValue() == 3);
        Nodes.await(
                "a hint", () -> lag("scaled/lag").at("/error/message").asText().contains("?topic="));
        refused(404, "UNKNOWN_TOPIC", "GET /groups/scaled/lag?topic=absent", "");
        ok("POST /groups/scaled/retry", "{" + receipt(receive("scaled", "jobs")) + ", 'delay': '1h'}");
        receive("scaled", "jobs");
        Nodes.await(
                "one of each",
                () -> lag("scaled/lag")
                        .toString()
                        .contains("\"lag\":3,\"active\":2,\"ready\":1,\"inFlight\":1,\"retrying\":1"));

        assertThat(ok("POST /groups/scaled/skip", "{'topic': 'jobs', 'dryRun': true}")
                        .text("/partitions/0/lag"))
                .isEqualTo("0");
        assertThat(ok("GET /groups/scaled?topic=jobs").text("/lag")).isEqualTo("3");
        String skip = "{'id': '" + ok("GET /groups/scaled/current?topic=jobs").text("/messages/0/id") + "'}";
        ok("POST /groups/scaled/skip-message", skip);
        assertThat(ok("POST /groups/scaled/skip-message", skip).text("/skipped"))
                .isEqualTo("false");
        assertThat(ok("GET /groups/scaled?topic=jobs").text("/lag")).isEqualTo("2");
        ok("POST /groups/scaled/skip", "{'topic': 'jobs'}");
        assertThat(ok("POST /groups/idle/pause", "{}").text("/paused")).isEqualTo("true");
        assertThat(ok("POST /groups/idle/resume", "{}").text("/paused")).isEqualTo("false");
        ok("DELETE /groups/idle");
        Reply reset = ok("POST /groups/scaled/reset-offset", "{'topic': 'jobs', 'partition': 0, 'to': '1'}");
        assertThat(reset.toString()).contains("\"offset\":\"1\",\"lag\":2,\"oldOffset\":\"3\"");
        assertThat(ok("POST /groups/scaled/clone", "{'name': 'copy'}").text("/partitions/0/offset"))
                .isEqualTo("1");
        refused(
                404,
                "is not known",
                "POST /groups/scaled/fork",
                "{'name': 'fork', 'at': '" + Instant.now().minusSeconds(3_600) + "'}");
        assertThat(ok("PATCH /groups/copy", "{'retry': '1s,5s', 'maxAttempts': 3}")
                        .toString())
                .contains("\"retry\":\"1s,5s\",\"maxAttempts\":3");
        assertThat(paged("/groups", "group")).contains("copy", "scaled").isSorted();
        ok("DELETE /groups/copy");
        Nodes.await(
                "the partition drops the group",
                () -> api.call("boss", "GET /groups/copy", "").status() == 404);

        checkWithoutReports();
    }

    /** A second server on the same metadata, to which no node reports. */
    private static void checkWithoutReports() throws Exception {
        Router router = new Router();
        RestApi.addTo(router, () -> CompletableFuture.completedFuture(Snapshots.withoutReports(cluster.image())));
        try (WebServer server =
                new WebServer(cluster.node.view().config(), cluster.node.view().access(), router)) {
            RestClient degraded = new RestClient(server.port());
            for (String target : List.of("scaled/lag", "scaled/lag?topic=jobs", "new/lag?topic=jobs", "new/lag")) {
                assertThat(degraded.call("watcher", "GET /groups/" + target, "").toString())
                        .startsWith("503")
                        .contains("missing nodes: [1]");
            }
            for (String list : List.of("topics", "groups", "partitions", "clients")) {
                assertThat(degraded.call("watcher", "GET /" + list, "").text("/missingNodes/0"))
                        .isEqualTo("1");
            }
        }
    }

    @Test
    void anObserverGetsTheDiagnosis() throws Exception {
        awaitCompleteStatistics();
        assertThat(api.call("watcher", "GET /cluster/diagnosis", "").json().findValuesAsText("problem"))
                .contains("the metadata group loses its quorum if one node fails: 1 of 1 voter is up");
    }

    @Test
    void transactionsAndClaims() throws Exception {
        topic("pay", 2);
        try (RaftMqClient client = cluster.connect("boss", GuardedGateway.PASSWORD);
                var producer = client.transactionProducer(
                        TransactionProducerOptions.builder("payers")
                                .topic("pay")
                                .build(),
                        check -> TransactionDecision.UNKNOWN)) {
            List<String> ids = new ArrayList<>();
            for (int partition : new int[] {0, 0, 0, 1}) {
                ids.add(producer.begin(List.of(Message.builder("pay")
                                .body("x")
                                .partition(partition)
                                .build()))
                        .ids()
                        .get(0)
                        .toString());
            }
            assertThat(paged("/topics/pay/transactions", "id")).isEqualTo(ids);
            ok("POST /transactions/" + ids.get(0) + "/resolve", "{'decision': 'commit'}");
            refused(
                    409,
                    "TRANSACTION_DECIDED",
                    "POST /transactions/" + ids.get(0) + "/resolve",
                    "{'decision': 'rollback'}");

            long token = client.claims()
                    .claim(new ClaimKey("pay", "g", "a/b"), Duration.ofHours(1), Duration.ZERO)
                    .token();
            String claim = " /groups/g/claim?topic=pay&key=a/b";
            assertThat(ok("GET" + claim).text("/token")).isEqualTo(Long.toString(token));
            ok("DELETE" + claim);
            assertThat(ok("GET" + claim).text("/status")).isEqualTo("free");
            Nodes.await("the client is listed", () -> paged("/clients", "user").contains("boss"));
        }
    }

    @Test
    void changesAreMadeAndAuditedAsTheUser() throws Exception {
        topic("audited", 1);
        refused(409, "TOPIC_EXISTS", "POST /topics", "{'name': 'audited'}");
        assertThat(ok("POST /topics", "{'name': 'audited', 'ifNotExists': true}")
                        .status())
                .isEqualTo(200);
        assertThat(ok("PATCH /topics/audited", "{'retention': '2h'}").text("/retentionMs"))
                .isEqualTo("7200000");
        refused(400, "has no unit", "PATCH /topics/audited", "{'retentionBytes': 10}");
        assertThat(paged("/topics", "name")).isEqualTo(cluster.admin().listTopics());
        assertThat(paged("/partitions", "topic")).contains("audited");
        ok("POST /topics/audited/partitions/0/leader", "{'to': 1}");
        ok("POST /topics/audited/partitions/0/move", "{'to': [1]}");
        ok("DELETE /topics/audited/partitions/0/move");
        ok("DELETE /topics/audited");
        assertThat(ok("PATCH /cluster", "{'defaultPartitions': 1}").text("/defaultPartitions"))
                .isEqualTo("1");
        awaitCompleteStatistics();
        assertThat(ok("GET /cluster").json().path("missingNodes")).isEmpty();
        refused(409, "INVALID_PLACEMENT", "POST /nodes/1/drain", "");
        ok("DELETE /nodes/1/drain");
        assertThat(ok("GET /nodes/1/stop-check").text("/safe")).isEqualTo("false");

        ok("POST /users", "{'name': 'temp', 'password': 'a long passphrase', 'send': ['a', 'b']}");
        ok("PATCH /users/temp", "{'revokeSend': ['a'], 'observer': true}");
        assertThat(ok("GET /users/temp").toString()).contains("\"send\":[\"b\"]", "\"observer\":true");
        ok("DELETE /users/temp");
        assertThat(paged("/users", "name")).containsExactly("boss", "sender", "watcher");

        JsonNode log = ok("GET /cluster/audit-log?limit=1000").json().path("items");
        assertThat(log.toString()).contains("temp").doesNotContain("passphrase");
        List<JsonNode> entries = log.valueStream()
                .filter(entry -> entry.path("target").asText().contains("audited"))
                .toList();
        assertThat(entries)
                .extracting(entry -> entry.path("action").asText())
                .containsSubsequence("DELETE_TOPIC", "ALTER_TOPIC", "CREATE_TOPIC");
        assertThat(entries)
                .allSatisfy(entry -> assertThat(entry.toString())
                        .contains("\"user\":\"boss\"", "\"clientId\":\"http\"", "127.0.0.1"));
        assertThat(paged("/cluster/audit-log", "time")).isEqualTo(log.findValuesAsText("time"));
    }

    @Test
    void theQuotaOfTheHttpClientThrottlesSends() throws Exception {
        topic("limited", 1);
        ok("PUT /quotas/client/http", "{'sendMessages': 200}");
        try {
            assertThat(paged("/quotas", "sendMessages")).containsExactly("200");
            String batch = "{'messages': [" + String.join(",", Collections.nCopies(150, "{'body': 'x'}")) + "]}";
            Nodes.await("a throttled send", () -> {
                ok("POST /topics/limited/messages/batch", batch);
                return cluster.node.view().quotas().refusedSends() > 0;
            });
        } finally {
            ok("DELETE /quotas/client/http");
        }
    }

    /** Makes the request of each curl line in the manual. */
    @Test
    void theManualsExamplesWork() throws Exception {
        Map<String, String> variables = new HashMap<>(Map.of("$API", ""));
        List<String> lines = Files.readString(Path.of("../docs/http-api.md"))
                .replace("\\\n", "")
                .lines()
                .filter(line -> line.startsWith("curl "))
                .toList();
        assertThat(lines).hasSizeGreaterThan(10);
        for (String written : lines) {
            String line = variables.entrySet().stream()
                    .reduce(written, (text, each) -> text.replace(each.getKey(), each.getValue()), (a, b) -> a);
            Iterator<String> words = Pattern.compile("'([^']*)'|\"((?:\\\\\"|[^\"])*)\"|(\\S+)")
                    .matcher(line.substring(5))
                    .results()
                    .map(word -> word.group(1) != null
                            ? word.group(1)
                            : word.group(2) != null ? word.group(2).replace("\\\"", "\"") : word.group(3))
                    .iterator();
            Map<String, String> options = new HashMap<>();
            while (words.hasNext()) {
                String word = words.next();
                options.put(word.startsWith("-") ? word : "url", word.startsWith("-") ? words.next() : word);
            }
            assertThat(options.keySet()).isSubsetOf("url", "-X", "-H", "--json", "--data-binary");
            String body = options.getOrDefault("--json", options.getOrDefault("--data-binary", ""));
            String type = options.containsKey("--json")
                    ? "application/json"
                    : options.getOrDefault("-H", "application/x-www-form-urlencoded")
                            .replace("Content-Type: ", "");
            awaitCompleteStatistics();
            Reply reply = api.call(
                    "boss",
                    options.getOrDefault("-X", body.isEmpty() ? "GET" : "POST") + " " + options.get("url"),
                    type,
                    body.getBytes(UTF_8));
            assertThat(reply.status()).as("%s: %s", line, reply).isBetween(200, 202);
            reply.json().findValuesAsText("receipt").forEach(receipt -> variables.put("$RECEIPT", receipt));
            reply.json().findValuesAsText("id").forEach(id -> variables.put("$ID", id));
        }
    }

    /** Needs the whole class to have run. */
    @Test
    @Order(Integer.MAX_VALUE)
    void everyOperationHasShownItsResponse() {
        assertThat(api.operations.stream().map(RestClient.Operation::id).filter(id -> !api.succeeded.contains(id)))
                .as("the first four need a second node, a fork a minute of history, and a claim an object store")
                .containsExactlyInAnyOrder(
                        "drainNode", "removeNode", "switchSite", "removeSite", "forkGroup", "claimStore");
    }
}
