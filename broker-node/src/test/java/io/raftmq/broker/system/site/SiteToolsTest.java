package io.raftmq.broker.system.site;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.User;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.model.Sites;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The command line, the HTTP API, the console and the metrics on two sites of one node each, with logins required. */
@Tag("cluster")
class SiteToolsTest {
    private static final String PASSWORD = new String(GuardedGateway.PASSWORD);

    @TempDir
    Path dir;

    private TestCluster cluster;
    /** The node that the tools are pointed at. */
    private int via = 1;

    private record Result(int status, String out, String err) {}

    @Test
    void showsSwitchesAndRemovesTheStandby() throws Exception {
        Map<String, String> settings = GuardedGateway.settings(dir, List.of(GuardedGateway.KEY));
        settings.keySet().removeIf(key -> key.startsWith("rocketmq."));
        Files.setPosixFilePermissions(
                Files.writeString(dir.resolve("password"), PASSWORD), PosixFilePermissions.fromString("rw-------"));
        try (SiteCluster sites = new SiteCluster(dir, 1, 1, settings)) {
            cluster = sites.cluster();
            createUsers();
            ok("topic create orders --partitions 1");
            assertThat(ok("topic create scratch --partitions 1 --standby-replicas 0"))
                    .contains("standby replicas 0");
            ok("produce --topic orders first");
            sites.awaitCopied();
            withBothSites();
            Nodes.await(
                    "the standby has applied an entry",
                    () -> cluster.node(2).view().partitions().all().stream()
                            .anyMatch(copy -> copy.status().lastEntryMs() > 0));

            sites.stopSite(SiteCluster.A);
            via = 2;
            withoutTheActiveSite();
            sites.startSite(SiteCluster.A);
            switchToB();
            sites.awaitCopied();

            sites.stopSite(SiteCluster.A);
            withoutTheStandby();
        }
    }

    private void createUsers() {
        try (RaftMqClient client = RaftMqClient.connect(ClientOptions.builder(address())
                .credentials(ClusterKey.USER, GuardedGateway.KEY.toCharArray())
                .build())) {
            client.admin().createUser(new User("boss", true, User.Grants.NONE), PASSWORD.toCharArray());
            client.admin().createUser(new User("sender", false, User.Grants.NONE), PASSWORD.toCharArray());
        }
    }

    private void withBothSites() throws Exception {
        JsonNode status = awaitStatus(
                now -> now.path("lagMs").asLong(-1) == 0 && now.path("copied").asInt() == 1);
        assertThat(status.path("partitions").findValuesAsText("state")).containsExactly("complete", "off");
        assertThat(ok("cluster describe")).contains("SITE", "b (standby)");
        assertThat(RestClient.JSON.readTree(ok("cluster partitions --json")).at("/0/standbys"))
                .hasToString("[2]");
        assertThat(run("sender", "site status").err()).contains("FORBIDDEN");
        assertThat(run("boss", "site switch c --yes").status()).isNotZero();
        assertThat(http("GET /sites", "").text("/standbySite")).isEqualTo("b");
        assertThat(get("/sites")).contains("orders/0", "data-action=\"site-switch\"");
        assertThat(get("/")).contains("Standby lag");
    }

    private void withoutTheActiveSite() throws Exception {
        JsonNode status =
                awaitStatus(now -> now.at("/partitions/0/currentAsOfMs").asLong() > 0);
        assertThat(status.path("lagMs").isNull()).isTrue();
        assertThat(status.at("/sites/0/unreachable")).hasToString("[1]");
        assertThat(ok("site status")).contains("standby lag: unknown", "orders/0");
        assertThat(metric("raftmq_standby_node")).isOne();
        assertThat(metric("raftmq_partitions_leaderless")).isZero();
    }

    private void switchToB() throws Exception {
        Nodes.await(
                "the switch is accepted",
                () -> http("POST /sites/b/switch", "{}").status() == 202);
        assertThat(ok("site switch b --yes")).contains("site b is active");
        Nodes.await(
                "node 2 knows the roles",
                () -> apiOf(cluster.node(2)).image().sites().equals(new Sites("b", "a", false)));
    }

    private void withoutTheStandby() throws Exception {
        ok("produce --topic orders second");
        awaitStatus(now -> now.at("/partitions/0/lagBytes").asLong() > 0
                && now.at("/partitions/0/lagMs").asLong() > 0);
        Nodes.await(
                "the lag is exported",
                () -> metric("raftmq_standby_lag_bytes") > 0 && metric("raftmq_standby_lag_seconds") > 0);
        assertThat(http("PATCH /topics/scratch", "{'standbyReplicas': 1}").text("/standbyReplicas"))
                .isEqualTo("1");
        Nodes.await("scratch lacks its copy", () -> metric("raftmq_standby_incomplete_partitions") == 1);
        assertThat(run("boss", "doctor --json").out())
                .contains("standby-down")
                .doesNotContain("node-down", "under-replicated");
        Nodes.await("the console warns", () -> get("/").contains("Nodes of the standby site a do not respond"));
        Nodes.await(
                "node 1 counts as down",
                () -> !apiOf(cluster.node(2)).image().nodes().get(1).alive());
        assertThat(run("boss", "node scrub").out()).contains("node 2: ", "this standby node is down");

        Nodes.await(
                "the site can be removed",
                () -> run("boss", "site remove a --yes").status() == 0);
        assertThat(ok("site status")).contains("there is no standby site");
    }

    private JsonNode awaitStatus(Predicate<JsonNode> wanted) throws Exception {
        JsonNode[] status = new JsonNode[1];
        Nodes.await("the sites' status", () -> {
            status[0] = RestClient.JSON.readTree(ok("site status --json"));
            return wanted.test(status[0]);
        });
        return status[0];
    }

    private RestClient.Reply http(String line, String json) throws Exception {
        return new RestClient(cluster.node(via).httpPort()).call("boss", line, json);
    }

    private double metric(String name) throws IOException {
        return get("/metrics")
                .lines()
                .filter(line -> line.matches(name + "[ {].*"))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' '))))
                .findFirst()
                .orElse(Double.NaN);
    }

    private String get(String path) throws IOException {
        var connection = URI.create("http://127.0.0.1:" + cluster.node(via).httpPort() + path)
                .toURL()
                .openConnection();
        connection.setRequestProperty(
                "Authorization", "Basic " + Base64.getEncoder().encodeToString(("boss:" + PASSWORD).getBytes(UTF_8)));
        try (InputStream in = connection.getInputStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private String address() {
        return "127.0.0.1:" + cluster.node(via).clientPort();
    }

    private String ok(String command) {
        Result result = run("boss", command);
        assertThat(result.status()).as("%s: %s", command, result).isZero();
        return result.out();
    }

    private Result run(String user, String command) {
        List<String> words = new ArrayList<>(List.of(command.split(" ", -1)));
        words.addAll(List.of(
                "-b",
                address(),
                "--timeout",
                "60s",
                "--user",
                user,
                "--password-file",
                dir.resolve("password").toString()));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = RaftMqCli.run(out, err, words.toArray(String[]::new));
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }
}
