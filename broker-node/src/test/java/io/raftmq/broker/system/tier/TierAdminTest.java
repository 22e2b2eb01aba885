package io.raftmq.broker.system.tier;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tiered storage as an operator sees it: the command line, the HTTP API, the console, metrics and doctor. */
@Tag("cluster")
class TierAdminTest {
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static TierCluster tier;
    private static BrokerNode node;
    private static RestClient api;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        tier = TierCluster.start(dir, 1);
        node = tier.nodes().get(0);
        api = new RestClient(node.httpPort());
    }

    @AfterAll
    static void stop() {
        tier.close();
        node = null;
    }

    private static String cli(int exit, String command) {
        return cli(node, exit, command);
    }

    private static String cli(BrokerNode at, int exit, String command) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        int status = RaftMqCli.run(out, out, (command + " -b 127.0.0.1:" + at.clientPort()).split(" "));
        assertThat(status).as(out.toString(UTF_8)).isEqualTo(exit);
        return out.toString(UTF_8);
    }

    private static String http(String path, String form) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.httpPort() + path))
                .header("Sec-Fetch-Site", "same-origin")
                .header("Content-Type", "application/x-www-form-urlencoded")
                .method(form.isEmpty() ? "GET" : "POST", HttpRequest.BodyPublishers.ofString(form))
                .build();
        return HTTP.send(request, HttpResponse.BodyHandlers.ofString()).body();
    }

    private static void awaitPage(String path, String text) throws Exception {
        Nodes.await(path + " shows " + text, () -> http(path, "").contains(text));
    }

    private static String diagnosis(TierCluster cluster) {
        return cluster.client().admin().diagnose().findings().toString();
    }

    private static void send(String topic) {
        try (Producer producer = tier.client().producer()) {
            producer.send(Message.of(topic, new byte[1_000]));
        }
    }

    @Test
    void everyFrontEndSetsAndClearsTheLocalRetention() throws Exception {
        assertThat(cli(0, "topic create set --partitions 1 --local-retention 7d"))
                .contains("local retention 7d", "raise --retention");
        assertThat(cli(0, "topic alter set --local-retention 6h"))
                .contains("local retention 6h")
                .doesNotContain("raise");
        assertThat(cli(2, "topic alter set --local-retention 0")).contains("write off");
        assertThat(cli(2, "topic alter set --local-retention-bytes 10")).contains("has no unit");
        assertThat(cli(1, "topic alter set --local-retention none")).contains("a time or a size limit");
        assertThat(api.call(null, "PATCH /topics/set", "{'localRetentionBytes': '2KiB'}")
                        .toString())
                .contains("\"localRetentionMs\":21600000,\"localRetentionBytes\":2048");
        awaitPage("/topics/set", "local-retention-bytes=2KiB");
        assertThat(http("/actions/topic-alter", "topic=set&local-retention=off"))
                .contains("data-done");
        assertThat(api.call(null, "GET /topics/set", "").toString()).contains("\"localRetentionMs\":null");
        awaitPage("/topics/set", "nothing is uploaded");
    }

    @Test
    void theFiguresFollowAnOutageAndTheUpload() throws Exception {
        cli(0, "topic create shown --partitions 1");
        send("shown");
        RestClient.Reply plain = api.call(null, "GET /topics/shown", "");
        assertThat(plain.json().has("tier")).isFalse();
        String bytes = plain.text("/bytes");
        tier.failStore();
        try {
            cli(0, "topic alter shown --local-retention 1ms");
            awaitPage("/metrics", "raftmq_tier_store_failing 1");
            awaitPage("/metrics", "raftmq_tier_upload_lag_bytes{topic=\"shown\"} " + bytes);
            awaitPage("/nodes/1", "cannot use the object store");
            Nodes.await(
                    "the warning",
                    () -> cli(0, "topic alter shown --local-retention 1ms").contains("cannot use the object store"));
            assertThat(cli(0, "topic describe shown"))
                    .containsPattern("total +" + bytes + " +0 +" + bytes)
                    .contains("the store is down")
                    .doesNotContain("disk-full policy");
            assertThat(api.call(null, "GET /topics/shown", "")
                            .json()
                            .at("/tier/uploadLagMs")
                            .asLong())
                    .isPositive();
        } finally {
            tier.restoreStore();
        }
        tier.awaitArchived("shown");
        long size = Files.size(tier.objects("shown").get(0));
        assertThat(api.call(null, "GET /topics/shown", "")
                        .json()
                        .at("/offsets/0/tier")
                        .toString())
                .contains("\"localBytes\":0,\"archivedBytes\":" + size + ",\"unarchivedBytes\":0,\"uploadLagMs\":0");
        awaitPage("/metrics", "raftmq_tier_archived_bytes{topic=\"shown\"} " + size);
        awaitPage("/metrics", "raftmq_tier_store_failing 0");
        assertThat(cli(0, "topic delete shown --dry-run")).contains("deletes 1 message");
        assertThat(cli(0, "topic alter shown --local-retention off --dry-run")).contains("deletes 0 messages");

        cli(0, "topic alter shown --local-retention off");
        send("shown");
        awaitPage("/metrics", "raftmq_tier_local_bytes{topic=\"shown\"} " + bytes);
        awaitPage("/metrics", "raftmq_tier_upload_lag_bytes{topic=\"shown\"} 0");
    }

    @Test
    void doctorNamesAMissingObjectUntilItIsBack() throws Exception {
        tier.createTopic("damaged", 1);
        send("damaged");
        tier.awaitArchived("damaged");
        Path object = tier.objects("damaged").get(0);
        Path aside = Files.move(object, tier.storeDirectory().resolveSibling("aside"));
        assertThat(api.call(null, "GET /topics/damaged/messages", "").toString())
                .contains("DAMAGED_DATA");
        Nodes.await(
                "the finding",
                () -> diagnosis(tier).contains(object.getFileName().toString()));
        awaitPage("/metrics", "raftmq_tier_damaged_objects 1");
        Files.move(aside, object);
        Nodes.await(
                "the message",
                () -> api.call(null, "GET /topics/damaged/messages", "").status() == 200);
        Nodes.await("no finding", () -> !diagnosis(tier).contains("tier-damage"));
    }

    @Test
    void aNodeWithoutAStoreIsNamed(@TempDir Path dir) throws Exception {
        try (TierCluster two = TierCluster.start(dir, 2)) {
            two.createTopic("tiered", 1);
            two.cluster().restartWith(2, Map.of("tier.store", ""));
            BrokerNode first = two.cluster().node(1);
            Nodes.await(
                    "the finding",
                    () -> diagnosis(two).contains("node 2 cannot use the object store: tier.store is not set"));
            cli(first, 0, "topic alter tiered --local-retention 1h");
            cli(first, 0, "topic alter tiered --local-retention off");
            for (BrokerNode each : two.nodes()) {
                assertThat(cli(each, 1, "topic alter tiered --local-retention 1h"))
                        .contains("not set on node 2");
                assertThat(cli(each, 1, "topic create other --local-retention-bytes 1GiB"))
                        .contains("not set on node 2");
            }
            assertThat(two.client().admin().listTopics()).doesNotContain("other");
        }
    }
}
