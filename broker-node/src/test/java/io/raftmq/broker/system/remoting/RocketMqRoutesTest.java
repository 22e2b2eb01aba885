package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.CommandCodec;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.RouteHandler;
import io.raftmq.meta.record.FeatureLevel;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The routes that nodes give RocketMQ clients. */
@Tag("cluster")
class RocketMqRoutesTest {
    private static final int MAX_OFFSET = 30;
    private static final int SEND = 310;
    private static final Map<String, String> GATEWAY =
            Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0");

    @TempDir
    Path dir;

    private TestCluster cluster;

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void everyNodeNamesTheSameStoreHostToToolsAndToAliOns() throws Exception {
        cluster = new TestCluster(dir, 3, GATEWAY);
        long uid = cluster.createTopic("orders", 1);
        RemotingRequests requests = new RemotingRequests("orders", "billing", "host@one", uid);

        try (RemotingProbe client = new RemotingProbe(broker(3), null)) {
            Nodes.await(
                    "the topic has a leader",
                    () -> client.ask(requests.of(SEND)).code() == 0);
            for (Command pull : List.of(
                    requests.of(11, "consumerGroup", "TOOLS_CONSUMER"), ClientHabitsTest.aliOns(requests.of(11)))) {
                Nodes.await("the master of the cluster list as the store host", () -> {
                    Command response = client.ask(pull);
                    return response.code() == 0
                            && broker(1)
                                    .endsWith(":"
                                            + ByteBuffer.wrap(response.body()).getInt(68));
                });
            }
        }
    }

    @Test
    void aSingleNodeIsOneBroker() throws Exception {
        cluster = new TestCluster(dir, 1, GATEWAY);
        cluster.createTopic("orders", 2);

        JsonNode route = route(1, "orders");

        assertThat(queues(route)).containsExactly("raftmq perm=6 read=2 write=2");
        assertThat(addresses(route, 0)).isEqualTo(Map.of("0", broker(1)));
        assertThat(ask(1, "missing").code()).isEqualTo(ResponseCode.TOPIC_NOT_EXIST);
        assertThat(cluster.metric("raftmq_rocketmq_requests_total")).isEqualTo(2);
        assertThat(cluster.metric("raftmq_rocketmq_refused_total")).isEqualTo(1);
    }

    @Test
    void aSettledConsumerGetsItsRetryTopicWithoutBrokersUnlessFastFailoverIsOff() throws Exception {
        cluster = new TestCluster(
                dir,
                2,
                node -> Map.of(
                        "rocketmq.namesrv.port",
                        "0",
                        "rocketmq.broker.port",
                        "0",
                        "rocketmq.fast-failover",
                        "" + (node == 1)));
        try (ClassicMember on = settledMember(1);
                ClassicMember off = settledMember(2)) {
            Nodes.await(
                    "a route without brokers",
                    () -> retryRoute(on, 1).path("brokerDatas").isEmpty());
            for (int i = 0; i < 3; i++) {
                assertThat(retryRoute(off, 2).path("brokerDatas")).isNotEmpty();
            }
        }
    }

    private ClassicMember settledMember(int node) throws Exception {
        Nodes.await(
                "the feature level", () -> apiOf(cluster.node(node)).image().featureLevel() >= FeatureLevel.INTEGRITY);
        ClassicMember member = new ClassicMember(cluster.node(node), "client" + node, "g" + node, "%RETRY%g" + node);
        member.runningInfo = """
                {'mqTable':{{'topic':'orders'}:{},{'topic':'%%RETRY%%g%d'}:{}},
                'properties':{'PROP_CONSUME_TYPE':'CONSUME_PASSIVELY','messageModel':'CLUSTERING',
                'allocateMessageQueueStrategy':'org.apache.rocketmq.client.consumer.rebalance.AllocateMessageQueueAveragely'}}
                """.formatted(node);
        return member.join();
    }

    private static JsonNode retryRoute(ClassicMember member, int node) throws IOException {
        return JsonBody.read(member.ask(RouteHandler.CODE, Map.of("topic", "%RETRY%g" + node), ""));
    }

    @Test
    void aClusterIsTwoBrokersAtLiveNodesOrOneAtASharedAddress() throws Exception {
        cluster = new TestCluster(dir, 3, GATEWAY);
        cluster.createTopic("orders", 2);

        JsonNode all =
                awaitRoute(route -> Set.copyOf(addresses(route, 0).values()).size() == 3
                        && !addresses(route, 1).containsValue(nameServer(1)));
        assertThat(queues(all)).containsExactly("raftmq perm=6 read=2 write=2", "raftmq-2 perm=2 read=0 write=2");
        assertThat(addresses(all, 0)).containsAllEntriesOf(Map.of("1", broker(1), "2", broker(2), "3", broker(3)));
        assertThat(List.of(addresses(all, 0).get("0"), addresses(all, 1).get("0")))
                .as("two different nodes, and not the one that answers")
                .isIn(List.of(broker(2), nameServer(3)), List.of(broker(3), nameServer(2)));
        assertThat(queues(route(1, "TBW102")))
                .containsExactly("raftmq perm=6 read=8 write=8", "raftmq-2 perm=2 read=8 write=8");

        cluster.stop(3);
        JsonNode two = awaitRoute(route -> broker(2).equals(addresses(route, 0).get("3")));
        assertThat(addresses(two, 0)).isEqualTo(Map.of("0", broker(2), "1", broker(1), "2", broker(2), "3", broker(2)));
        assertThat(addresses(two, 1)).isEqualTo(Map.of("0", nameServer(1)));

        cluster.restartWith(3, Map.of("rocketmq.shared-address", "127.0.0.1:7"));
        awaitRoute(route -> broker(3).equals(addresses(route, 0).get("3")));
        JsonNode shared = route(3, "orders");
        assertThat(queues(shared)).containsExactly("raftmq perm=6 read=2 write=2");
        assertThat(addresses(shared, 0)).isEqualTo(Map.of("0", "127.0.0.1:7"));
    }

    @Test
    void aDrainingNodeLeavesTheRoutesAndServesItsClientsUntilTheyDisconnect() throws Exception {
        cluster = new TestCluster(dir, 3, node -> withDrainTime(node == 3 ? "10m" : "0s"));
        long uid = cluster.createTopic("orders", 1);
        RemotingRequests requests = new RemotingRequests("orders", "billing", "host@one", uid);
        String draining = broker(3);
        awaitRoute(route -> addresses(route, 0).containsValue(draining));

        CompletableFuture<Void> stopped;
        try (RemotingProbe client = new RemotingProbe(draining, null)) {
            Nodes.await(
                    "the topic has a leader",
                    () -> client.ask(requests.of(MAX_OFFSET)).code() == 0);
            stopped = CompletableFuture.runAsync(() -> cluster.stop(3));
            awaitRoute(route -> !addresses(route, 0).containsValue(draining));

            Command sent = client.ask(requests.of(SEND));
            assertThat(sent.code()).as(sent.remark()).isZero();
            assertThat(stopped).isNotDone();
        }
        stopped.get(1, TimeUnit.MINUTES);
        assertThat(cluster.fetchAll(uid)).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"1, 10m", "2, 200ms"})
    void aClientThatStaysIsDisconnectedAfterTheDrainTimeOrAtOnceByASingleNode(int nodes, String time) throws Exception {
        cluster = new TestCluster(dir, nodes, withDrainTime(time));
        Command request = Command.request(RouteHandler.CODE, Map.of("topic", "TBW102"));
        try (RemotingProbe client = new RemotingProbe(broker(1), null)) {
            assertThat(client.ask(request).code()).isZero();

            CompletableFuture.runAsync(() -> cluster.stop(1)).get(1, TimeUnit.MINUTES);

            assertThatThrownBy(() -> client.ask(request)).isInstanceOfAny(EOFException.class, SocketException.class);
        }
    }

    private static Map<String, String> withDrainTime(String time) {
        Map<String, String> settings = new TreeMap<>(GATEWAY);
        settings.put("rocketmq.drain-time", time);
        return settings;
    }

    private String broker(int node) {
        return cluster.node(node)
                .view()
                .frontEnds()
                .rocketMq()
                .running()
                .orElseThrow()
                .brokerAddress();
    }

    private String nameServer(int node) {
        return cluster.node(node).rocketMqAddress().orElseThrow();
    }

    private JsonNode awaitRoute(Predicate<JsonNode> expected) throws Exception {
        JsonNode[] last = new JsonNode[1];
        Nodes.await("the route of node 1 changes", () -> {
            last[0] = route(1, "orders");
            return expected.test(last[0]);
        });
        return last[0];
    }

    private JsonNode route(int node, String topic) throws IOException {
        Command response = ask(node, topic);
        assertThat(response.code()).as(response.remark()).isZero();
        return new ObjectMapper().readTree(response.body());
    }

    private Command ask(int node, String topic) throws IOException {
        int port = Integer.parseInt(nameServer(node).substring("127.0.0.1:".length()));
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write(CommandCodec.encode(Command.request(RouteHandler.CODE, Map.of("topic", topic))));
            DataInputStream in = new DataInputStream(socket.getInputStream());
            int length = in.readInt();
            return CommandCodec.decode(ByteBuffer.allocate(4 + length)
                    .putInt(length)
                    .put(in.readNBytes(length))
                    .array());
        }
    }

    /** By broker id. */
    private static Map<String, String> addresses(JsonNode route, int broker) {
        JsonNode byId = route.path("brokerDatas").path(broker).path("brokerAddrs");
        Map<String, String> addresses = new TreeMap<>();
        byId.fieldNames().forEachRemaining(id -> addresses.put(id, byId.path(id).asText()));
        return addresses;
    }

    private static List<String> queues(JsonNode route) {
        List<String> queues = new ArrayList<>();
        route.path("queueDatas")
                .forEach(data -> queues.add(data.path("brokerName").asText() + " perm=" + data.path("perm") + " read="
                        + data.path("readQueueNums") + " write=" + data.path("writeQueueNums")));
        return queues;
    }
}
