package io.raftmq.broker.system.cluster;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import io.raftmq.client.wire.scram.ClusterKey;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes lose first the quorum of some partitions, then their own. */
@Tag("cluster")
class OutageTest {
    private static final String NO_QUORUM = "too many of its nodes are down";
    private static final int HTTP_CONNECTIONS = 32;

    private final HttpClient http = HttpClient.newHttpClient();
    private String cookie = "";
    private TestCluster cluster;

    @Test
    void whatCanStillWorkDoes(@TempDir Path dir) throws Exception {
        Map<String, String> settings = GuardedGateway.settings(dir, List.of(GuardedGateway.KEY));
        settings.put("shutdown.transfer", "0s");
        settings.put("http.max-connections", "" + HTTP_CONNECTIONS);
        try (TestCluster started = new TestCluster(dir, 3, settings)) {
            cluster = started;
            int peer = populate();
            logIn();

            Nodes.await(
                    "a group",
                    () -> post("/api/v1/groups/billing/receive", "{\"topic\":\"orders\",\"wait\":\"0s\"}")
                                    .join()
                                    .statusCode()
                            == 200);

            cluster.stop(peer);
            Nodes.await(
                    "ready, with the partition named",
                    () -> get("/health/ready").body().matches("(?s)ready\nunavailable g.* of topic logs\n"));
            Nodes.await("serving", () -> get("/health/serving").statusCode() == 200);
            requestsDoNotWaitForThePartition(peer);
            sendsToItLeaveRoomForOthers(peer);

            cluster.stop(5 - peer);
            Nodes.await("no quorum", () -> get("/quotas").body().contains(NO_QUORUM));
            Nodes.await("not serving", () -> get("/health/serving").statusCode() == 503);
            theConsoleWorks();

            cluster.node(1).view().server().serving().leave();
            assertThat(get("/health/serving").statusCode()).isEqualTo(503);
            assertThat(get("/health/serving?stopping=404").statusCode()).isEqualTo(404);
            assertThat(get("/health/live").headers().firstValue("Connection")).contains("close");
        }
    }

    /** Returns a node that shares a partition of two replicas with node 1. */
    private int populate() throws Exception {
        try (RaftMqClient root = RaftMqClient.connect(
                ClientOptions.builder("127.0.0.1:" + cluster.node(1).clientPort())
                        .credentials(ClusterKey.USER, GuardedGateway.KEY.toCharArray())
                        .build())) {
            Nodes.await("signing secrets", () -> image().featureLevel() >= FeatureLevel.SIGNING_SECRETS);
            root.admin().createTopic("logs", 3, TopicSettings.defaults().withReplicationFactor(2));
            root.admin().createTopic("orders", 1, TopicSettings.defaults());

            root.admin()
                    .createUser(
                            new User("boss", true, User.Grants.NONE),
                            GuardedGateway.PASSWORD,
                            RemotingProbe.secretOf("boss").toCharArray());
        }
        Nodes.await("the user", () -> image().users().get("boss") != null);
        cluster.awaitReady(1);
        return sharedWith(2).isPresent() ? 2 : 3;
    }

    private Optional<Integer> sharedWith(int peer) {
        return image().partitions().values().stream()
                .filter(each -> each.replicas().size() == 2 && each.touches(1) && each.touches(peer))
                .map(each -> each.id().partition())
                .findFirst();
    }

    private void requestsDoNotWaitForThePartition(int peer) throws Exception {
        int partition = sharedWith(peer).orElseThrow();
        HttpResponse<String> search = get("/api/v1/topics/logs/messages?key=k&partition=" + partition);
        assertThat(search.statusCode()).isEqualTo(503);
        assertThat(search.body()).contains(NO_QUORUM);
        assertThat(get("/api/v1/messages?topic=logs&key=k&partition=" + partition)
                        .body())
                .contains("\"complete\":false", "skipped partition " + partition);

        // With one peer left, a pause of that peer closes the gateway's connections.
        Nodes.await("a classic client's refusal", () -> {
            try (RemotingProbe probe =
                    new RemotingProbe(rocketMqOf(cluster.node(1)).brokerAddress(), "boss")) {
                return probe.ask(Command.request(30, Map.of("topic", "logs", "queueId", "" + partition)))
                        .remark()
                        .contains(NO_QUORUM);
            } catch (IOException closed) {
                return false;
            }
        });
    }

    private void sendsToItLeaveRoomForOthers(int peer) throws Exception {
        List<CompletableFuture<HttpResponse<String>>> sends = new ArrayList<>();
        Nodes.await("a send beyond the share", () -> {
            if (sends.stream().filter(send -> !send.isDone()).count() < HTTP_CONNECTIONS / 2) {
                sends.add(send("logs", sharedWith(peer).orElseThrow()));
            }
            return sends.stream()
                    .anyMatch(send -> send.isDone() && send.join().body().contains("unavailable partition"));
        });
        Nodes.await("a send to another topic", () -> send("orders", 0).join().statusCode() == 200);
    }

    private void theConsoleWorks() throws Exception {
        logIn();
        assertThat(get("/health/ready").statusCode()).isEqualTo(503);
        assertThat(get("/audit").body()).contains("cannot authorize");
        assertThat(get("/").body()).contains("The metadata group has no leader");
        for (String page : List.of(
                "/nodes",
                "/nodes/2",
                "/topics",
                "/topics/orders",
                "/groups",
                "/groups/billing",
                "/clients",
                "/messages?topic=orders")) {
            HttpResponse<String> response = get(page);
            assertThat(response.statusCode())
                    .as("%s: %s", page, response.body())
                    .isEqualTo(200);
        }
    }

    private void logIn() {
        HttpResponse<String> response = post(
                        "/login", "{\"user\":\"boss\",\"password\":\"" + new String(GuardedGateway.PASSWORD) + "\"}")
                .join();
        cookie = response.headers().firstValue("Set-Cookie").orElseThrow().split(";", 2)[0];
    }

    private CompletableFuture<HttpResponse<String>> send(String topic, int partition) {
        return post("/api/v1/topics/" + topic + "/messages", "{\"body\":\"x\",\"partition\":" + partition + "}");
    }

    private CompletableFuture<HttpResponse<String>> post(String path, String json) {
        return http.sendAsync(
                request(path)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofString(json))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    private HttpResponse<String> get(String path) throws Exception {
        return http.send(request(path).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path) {
        return HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + cluster.node(1).httpPort() + path))
                .header("Cookie", cookie);
    }

    private MetadataImage image() {
        return apiOf(cluster.node(1)).image();
    }
}
