package io.raftmq.broker.system.admin;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.client.Admin;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.meta.record.FeatureLevel;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Trims, and the previews of all deletions, in every front end. */
@Tag("cluster")
class DeletionsTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static GuardedGateway gateway;
    private static RestClient api;
    private static Admin admin;

    @TempDir
    static Path dir;

    private record Output(String out, String err) {}

    @BeforeAll
    static void start() throws Exception {
        gateway = new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of());
        gateway.createUser("boss", true, User.Grants.NONE);
        admin = gateway.admin();
        api = new RestClient(gateway.node.httpPort());
        Nodes.await("the feature level", () -> gateway.image().featureLevel() >= FeatureLevel.TOPIC_TRIM);
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    /** Five messages and a timer. The group of the same name has dead-lettered the first and holds the second. */
    private static void fill(String name) throws Exception {
        admin.createTopic(name, 1, TopicSettings.defaults());
        try (RaftMqClient client = gateway.connect("boss", GuardedGateway.PASSWORD);
                Producer producer = client.producer()) {
            producer.send(Message.builder(name)
                    .body("later")
                    .delay(Duration.ofHours(1))
                    .build());
            for (int i = 0; i < 5; i++) {
                producer.send(Message.builder(name).body("m" + i).build());
            }
        }
        ok("POST /groups/" + name + "/reject", "{'receipt': '" + receive(name).text("/messages/0/receipt") + "'}");
        assertThat(receive(name).text("/messages/0/body")).isEqualTo("m1");
        // A receive responds before its lease is committed.
        Nodes.await("the lease", () -> admin.groupProgress(name, name).get(0).offset() == 2);
    }

    private static RestClient.Reply receive(String name) throws Exception {
        return ok(
                "POST /groups/" + name + "/receive",
                "{'topic': '" + name + "', 'max': 1, 'wait': '1m', 'lease': '10m'}");
    }

    private static RestClient.Reply ok(String line, String json) throws Exception {
        RestClient.Reply reply = api.call("boss", line, json);
        assertThat(reply.status()).as("%s", reply).isEqualTo(200);
        return reply;
    }

    private static Output cli(int exit, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        String line = command + " -b 127.0.0.1:" + gateway.node.clientPort() + " --key-file " + dir.resolve("key");
        assertThat(RaftMqCli.run(out, err, line.split(" ")))
                .as(err.toString(UTF_8))
                .isEqualTo(exit);
        return new Output(out.toString(UTF_8), err.toString(UTF_8));
    }

    /** Posts a form, or with an empty one gets the page. */
    private static String console(String path, String form) throws Exception {
        byte[] login = ("boss:" + new String(GuardedGateway.PASSWORD)).getBytes(UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + gateway.node.httpPort() + path))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString(login))
                .header("Sec-Fetch-Site", "same-origin")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(form.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(form))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static String hiddenFields(String page) {
        return Pattern.compile("type=\"hidden\" name=\"(\\w+)\" value=\"([^\"]+)\"")
                .matcher(page)
                .results()
                .map(field -> field.group(1) + "=" + field.group(2))
                .collect(Collectors.joining("&"));
    }

    private static List<String> stored(String topic) throws Exception {
        return ok("GET /topics/" + topic + "/messages", "").json().findValuesAsText("body");
    }

    @Test
    void aPlanSparesLaterMessagesTimersAndDeadLetters() throws Exception {
        fill("planned");
        RestClient.Reply preview = ok("POST /topics/planned/empty", "{'dryRun': true}");
        assertThat(preview.text("/messages")).isEqualTo("5");
        assertThat(preview.text("/groups/0/unread")).isEqualTo("4");
        ok("POST /topics/planned/messages", "{'body': 'new'}");
        String plan = preview.text("/plan");
        assertThat(ok("POST /topics/planned/trim", "{'plan': '" + plan + "'}").text("/messages"))
                .isEqualTo("5");
        assertThat(cli(0, "topic trim planned --plan " + plan).out()).contains("deleted 0 messages");

        assertThat(stored("planned")).containsExactly("new");
        assertThat(receive("planned").text("/messages/0/body")).isEqualTo("new");
        assertThat(admin.timers(new TopicPartition("planned", 0), null, 9)).hasSize(1);
        admin.resendDeadLetters("planned", DeadLetterFilter.all());
        assertThat(receive("planned").text("/messages/0/body")).isEqualTo("m0");
        Nodes.await(
                "the audit entry", () -> admin.auditLog(1_000, null).toString().contains("TRIM_PARTITION"));

        admin.deleteTopic("planned");
        admin.createTopic("planned", 1, TopicSettings.defaults());
        assertThat(cli(2, "topic trim planned --plan " + plan).err()).contains("recreated");
    }

    @Test
    void mistakesAndUsersWithoutTheRightDeleteNothing() throws Exception {
        fill("guarded");
        assertThat(cli(2, "topic trim guarded --before=-6M").err()).contains("minutes or months");
        assertThat(cli(2, "topic trim guarded --before 3").err()).contains("needs --partition");
        assertThat(cli(2, "topic trim guarded").err()).contains("--before");
        assertThat(cli(1, "topic trim guarded -p 0 --before 6").err()).contains("ends at 5");
        assertThat(cli(1, "topic trim guarded --before +8h").err()).contains("future");
        assertThat(cli(0, "topic trim guarded --before -1d").out()).contains("deleted 0 messages");

        admin.createUser(
                new User("watcher", false, new User.Grants(List.of("*"), List.of("*"), List.of("*")), false, true),
                GuardedGateway.PASSWORD);
        try (RaftMqClient watcher = gateway.connect("watcher", GuardedGateway.PASSWORD)) {
            String plan =
                    watcher.admin().previewTrim("guarded", StartFrom.latest()).plan();
            assertThatThrownBy(() -> watcher.admin().trimTopic("guarded", plan)).hasMessageContaining("FORBIDDEN");
            cli(2, "topic trim guarded --dry-run --plan " + plan);
            cli(2, "topic trim guarded --plan " + plan + ",x");
        }
        assertThat(stored("guarded")).hasSize(5);
    }

    @Test
    void theConsoleDeletesOnlyWhatItShowed() throws Exception {
        fill("shown");
        String first = console("/actions/topic-trim", "topic=shown&partition=0&before=2&confirm=shown");
        assertThat(first).contains("deletes now: 2.", "data-row=\"shown\"");
        String edited = console("/actions/topic-trim", hiddenFields(first) + "&partition=0&before=3&confirm=shown");
        assertThat(edited).contains("deletes now: 3.");
        console("/actions/topic-trim", hiddenFields(edited) + "&partition=0&before=3&confirm=shown");
        assertThat(stored("shown")).containsExactly("m3", "m4");

        String empty = console("/actions/topic-empty?topic=shown", "");
        ok("POST /topics/shown/messages", "{'body': 'new'}");
        assertThat(console("/actions/topic-empty", hiddenFields(empty) + "&confirm=shown"))
                .contains("Messages deleted: 2");
        assertThat(stored("shown")).containsExactly("new");
    }

    @Test
    void aShorterRetentionAndADeletionAreCountedFirst() throws Exception {
        fill("counted");
        RestClient.Reply bySize = ok("PATCH /topics/counted", "{'retentionBytes': '1B', 'dryRun': true}");
        assertThat(bySize.text("/messages")).as("the newest batch stays").isEqualTo("4");
        assertThat(bySize.text("/groups/0/unread")).as("the leased one stays").isEqualTo("2");
        assertThat(console("/actions/topic-alter", "topic=counted&retention=1h"))
                .contains("field-confirm");
        assertThat(console("/actions/topic-alter", "topic=counted&retention=9d"))
                .contains("data-done");
        assertThat(cli(0, "topic alter counted --retention-bytes 1B --dry-run").out())
                .contains("deletes 4 messages");
        assertThat(admin.describeTopic("counted").orElseThrow().settings().retentionBytes())
                .isEqualTo(-1);

        assertThat(ok("DELETE /topics/counted?dryRun=true", "").toString())
                .contains("\"unread\":4,\"deadLetters\":1", "\"timers\":1");
        assertThat(console("/actions/topic-delete?topic=counted", "")).contains("data-row=\"counted\"");
        Output deleted = cli(0, "topic delete counted");
        assertThat(deleted.err()).containsPattern("counted +4 +1");
        assertThat(deleted.out()).isEqualTo("deleted counted\n");
    }

    @Test
    void aGroupsLossesAreCountedFirst() throws Exception {
        fill("losing");
        assertThat(cli(0, "group delete losing --dry-run").out()).containsPattern("losing +4 +1");
        assertThat(ok("DELETE /groups/losing?dryRun=true", "").text("/groups/0/unread"))
                .isEqualTo("4");
        cli(1, "group delete nobody --dry-run");
        assertThat(cli(0, "group alter losing --dead-letter-retention 1d --dry-run")
                        .out())
                .contains("no group loses");
        Nodes.await(
                "an older dead letter",
                () -> ok("PATCH /groups/losing", "{'deadLetterRetention': '1s', 'dryRun': true}")
                        .toString()
                        .contains("\"deadLetters\":1"));
        assertThat(List.of(
                        console("/actions/group-alter", "group=losing&dead-letter-retention=1s"),
                        console("/actions/group-delete?group=losing", ""),
                        console("/actions/dead-letters-delete?group=losing", "")))
                .allMatch(page -> page.contains("data-row=\"losing\"") && page.contains("field-confirm"));
        assertThat(cli(2, "dlq delete losing --until=-6M").err()).contains("minutes or months");
        assertThat(ok("DELETE /groups/losing/dead-letters?all=true&dryRun=true", "")
                        .text("/groups/0/deadLetters"))
                .isEqualTo("1");

        Output script = cli(0, "dlq delete losing --all --json");
        assertThat(script.out()).isEqualToIgnoringWhitespace("{\"deleted\":1}");
        assertThat(script.err()).isEmpty();
    }

    @Test
    void theConsoleStopsAndAllowsWrites() throws Exception {
        fill("frozen");
        console("/actions/topic-stop-writes", "topic=frozen&permission=READ_ONLY");
        assertThat(api.call("boss", "POST /topics/frozen/messages", "{'body': 'x'}")
                        .toString())
                .startsWith("403")
                .contains("not writable");
        Nodes.await(
                "the button",
                () -> console("/topics/frozen", "")
                        .contains("topic-allow-writes?topic=frozen&amp;permission=READ_WRITE"));
        console("/actions/topic-allow-writes", "topic=frozen&permission=READ_WRITE");
        ok("POST /topics/frozen/messages", "{'body': 'x'}");
    }
}
