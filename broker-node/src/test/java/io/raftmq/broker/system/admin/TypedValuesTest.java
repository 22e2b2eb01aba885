package io.raftmq.broker.system.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Input that could mean something else than it seems to, in the HTTP API, the console and the command line. */
@Tag("cluster")
class TypedValuesTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static GuardedGateway gateway;

    @TempDir
    static Path dir;

    @BeforeAll
    static void start() throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of());
        gateway.createUser("boss", true, User.Grants.NONE);
        gateway.admin().createTopic("orders", 1, TopicSettings.defaults().withMaxMessageBytes(7 << 20));
        Nodes.await("a leader", () -> gateway.node.view().notReadyBecause().isEmpty());
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** Returns the status, the body and any Warning header. The JSON is written with single quotes. */
    private static String call(String method, String path, String json) throws Exception {
        byte[] login = ("boss:" + new String(GuardedGateway.PASSWORD)).getBytes(UTF_8);
        HttpResponse<String> response = HTTP.send(
                HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.node.httpPort() + path))
                        .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                        .header("Content-Type", "application/json")
                        .method(method, HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return response.statusCode() + " " + response.body()
                + response.headers().firstValue("Warning").orElse("");
    }

    private static String warningsOf(String command) {
        return run(command, new ByteArrayOutputStream());
    }

    private static String run(String command, ByteArrayOutputStream out) {
        return run(command, out, 0);
    }

    private static String run(String command, ByteArrayOutputStream out, int status) {
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String line = command + " -b 127.0.0.1:" + gateway.node.clientPort() + " --key-file " + dir.resolve("key");
        int exit = RaftMqCli.run(out, err, line.split(" "));
        assertThat(exit).as(err.toString(UTF_8)).isEqualTo(status);
        return err.toString(UTF_8);
    }

    @Test
    void monthsAreNotTakenForMinutes() throws Exception {
        assertThat(List.of(
                        call("PATCH", "/api/v1/topics/orders", "{'retention':'6M'}"),
                        call("POST", "/actions/topic-alter", "{'topic':'orders','retention':'6 M'}")))
                .allMatch(response -> response.startsWith("400") && response.contains("minutes or months"));
        assertThat(call("POST", "/api/v1/topics/orders/messages", "{'body':'x','delay':'30M'}"))
                .as("as in 0.2.0")
                .startsWith("20");
    }

    @Test
    void aCapitalMMeansMinutesWhereNoStoredMessageIsDeleted() throws Exception {
        assertThat(List.of(
                        warningsOf("topic create brief --partitions 1 --retention 45M"),
                        warningsOf("topic alter brief --dedupe-window 10M"),
                        warningsOf("produce brief --body x --ttl 30M"),
                        call("POST", "/api/v1/topics", "{'name':'briefer','partitions':1,'retention':'5M'}"),
                        call("PATCH", "/api/v1/topics/brief", "{'dedupeWindow':'11M'}"),
                        call("POST", "/api/v1/topics/brief/messages", "{'body':'x','ttl':'30M'}"),
                        call("POST", "/api/v1/topics/brief/messages/batch", "{'messages':[{'body':'x','ttl':'30M'}]}"),
                        call("POST", "/actions/topic-alter", "{'topic':'brief','dedupe-window':'12 M'}")))
                .allMatch(said -> said.contains("is read as minutes"));
        TopicSettings settings =
                gateway.admin().describeTopic("brief").orElseThrow().settings();
        assertThat(settings.retention()).hasMinutes(45);
        assertThat(settings.dedupeWindow()).hasMinutes(12);
        assertThat(warningsOf("topic alter brief --dedupe-window 10m --max-message-bytes 2M"))
                .isEmpty();
    }

    @Test
    void aRefusedChangeOfATopicChangesNothing() throws Exception {
        TopicSettings before = gateway.admin()
                .createTopic("%DEAD%x", 1, TopicSettings.defaults())
                .settings();
        for (String[] refused :
                new String[][] {{"backlog-limit", "backlogLimit", "5"}, {"replicas", "replicationFactor", "3"}}) {
            run(
                    "topic alter %DEAD%x --retention 1h --partitions 2 --" + refused[0] + " " + refused[2],
                    new ByteArrayOutputStream(),
                    1);
            assertThat(List.of(
                            call(
                                    "PATCH",
                                    "/api/v1/topics/%25DEAD%25x",
                                    "{'retention':'2h','" + refused[1] + "':" + refused[2] + "}"),
                            call(
                                    "POST",
                                    "/actions/topic-alter",
                                    "{'topic':'%DEAD%x','confirm':'%DEAD%x','retention':'3h','" + refused[0] + "':'"
                                            + refused[2] + "'}")))
                    .allMatch(response -> response.startsWith("4") && response.contains("cannot have"));

            TopicDescription after = gateway.admin().describeTopic("%DEAD%x").orElseThrow();
            assertThat(after.settings()).isEqualTo(before);
            assertThat(after.partitions()).hasSize(1);
        }
    }

    @Test
    void aRefusedTopicIsNotCreated() throws Exception {
        run("topic create %DEAD%a --backlog-limit 5", new ByteArrayOutputStream(), 1);
        assertThat(List.of(
                        call("POST", "/api/v1/topics", "{'name':'%DEAD%b','lite':true}"),
                        call("POST", "/actions/topic-create", "{'topic':'%DEAD%c','backlog-limit':'5'}")))
                .allMatch(response -> response.startsWith("400") && response.contains("cannot have"));

        assertThat(gateway.admin().listTopics()).doesNotContain("%DEAD%a", "%DEAD%b", "%DEAD%c");
    }

    @Test
    void aRefusedChangeOfAGroupChangesNothing() throws Exception {
        warningsOf("group alter billing --max-attempts 5");
        String before = described("group describe billing --json");

        run("group alter billing --canary-property env --defaults 9.9.9", new ByteArrayOutputStream(), 1);
        assertThat(List.of(
                        call("PATCH", "/api/v1/groups/billing", "{'liteBindTopic':'orders','maxAttempts':99999}"),
                        call(
                                "POST",
                                "/actions/group-alter",
                                "{'group':'billing','canary-property':'env','consume-timeout':'1ms'}")))
                .allMatch(response -> response.startsWith("400"));

        assertThat(described("group describe billing --json")).isEqualTo(before);
    }

    private static String described(String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        run(command, out);
        return out.toString(UTF_8);
    }

    @Test
    void theTopicDecidesTheSizeOfAnHttpMessage() throws Exception {
        assertThat(call("POST", "/api/v1/topics/orders/messages/raw", "x".repeat(5 << 20)))
                .startsWith("200");
        assertThat(call("POST", "/api/v1/topics/orders/messages/raw", "x".repeat(15 << 19)))
                .startsWith("413")
                .contains("topic orders");
    }

    @Test
    void aPastedKeyIsFound() throws Exception {
        call("POST", "/api/v1/topics/orders/messages", "{'body':'the-order','keys':['k1']}");

        assertThat(call("GET", "/messages?topic=orders+&key=%C2%A0k1+", "")).contains("the-order");
        assertThat(call("GET", "/messages?key=k1", "")).contains("the-order");
    }

    @Test
    void aRateOfZeroIsExplained() throws Exception {
        assertThat(List.of(
                        warningsOf("quota set group g --receive-messages 0"),
                        call("PUT", "/api/v1/quotas/group/g", "{'receiveMessages':5,'receiveBytes':'0KiB'}"),
                        call("POST", "/actions/quota-set", "{'kind':'group','name':'g','receive-messages':'0'}")))
                .allMatch(said -> said.contains("0 means no limit"));
        assertThat(warningsOf("quota set client c --send-messages 10 --send-bytes none"))
                .isEmpty();
    }

    @Test
    void aGrantThatStaysAndAWeakPasswordAreNamed() throws Exception {
        assertThat(call("POST", "/api/v1/users", "{'name':'shop','password':'1','receive':['sec*','second','other']}"))
                .startsWith("201")
                .contains("easy to guess");

        assertThat(List.of(
                        warningsOf("user alter shop --revoke-receive secret"),
                        call("PATCH", "/api/v1/users/shop", "{'revokeReceive':['secret']}"),
                        call("POST", "/actions/user-alter", "{'user':'shop','revoke-receive':'secret'}")))
                .allMatch(said -> said.contains("nothing was revoked") && said.contains("still allows"));
        assertThat(warningsOf("user alter shop --revoke-receive second"))
                .contains("'sec*' still allows")
                .hasLineCount(1);
        assertThat(warningsOf("user alter shop --revoke-receive other")).isEmpty();
    }

    @Test
    void aCommandThatChangesNothingSaysSo() {
        for (String command : List.of(
                "quota delete topic orders",
                "topic alter orders",
                "group alter idle",
                "cluster alter",
                "user alter boss",
                "partition move orders 0 --cancel")) {
            assertThat(warningsOf(command)).as(command).contains("nothing was");
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        run("config unset scrub.rate", out);
        assertThat(out.toString(UTF_8)).contains("no such override");
    }
}
