package io.raftmq.broker.system.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.TestAuthority;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.route.RouteHandler;
import io.raftmq.client.ClientOptions;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TlsOptions;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.FetchRequest;
import io.raftmq.client.wire.proto.LeaderHint;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.scram.ClusterKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes that require a login, with an open listener behind mapped ports and one that requires TLS and a login. */
@Tag("cluster")
class ListenersTest {
    private static final int SEND_MESSAGE = 10;
    private static final int GET_MAX_OFFSET = 30;
    private static final String KEY = "k".repeat(40);
    private static final Map<Integer, PortMapping> MAPPED = new HashMap<>();
    private static final Map<Integer, Map<String, String>> SETTINGS = new HashMap<>();

    @TempDir
    static Path dir;

    private static TestAuthority authority;
    private static TestCluster cluster;
    private static RaftMqClient outside;

    @BeforeAll
    static void start() throws Exception {
        Path key = Files.writeString(dir.resolve("key"), KEY);
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        authority = new TestAuthority(dir.resolve("authority"));
        Path certificate = authority.issue("node");
        for (int id = 1; id <= 3; id++) {
            MAPPED.put(id, new PortMapping());
            Map<String, String> settings = new HashMap<>(Map.of(
                    "access",
                    "require",
                    "access.key-file",
                    key.toString(),
                    "rocketmq.namesrv.port",
                    "0",
                    "rocketmq.broker.port",
                    "0",
                    "listeners",
                    "outside,secure"));
            settings.put("listener.outside.port", "" + MAPPED.get(id).inner);
            settings.put("listener.outside.advertised.host", "localhost");
            settings.put("listener.outside.advertised.port", "" + MAPPED.get(id).outer);
            settings.put("listener.outside.access", "off");
            settings.put("rocketmq.transaction-check-interval", "1s");
            settings.put("listener.outside.rocketmq.namesrv.port", "" + Nodes.freePort());
            settings.put("listener.outside.rocketmq.namesrv.advertised-port", "" + (100 + id));
            settings.put("listener.outside.rocketmq.broker.port", "" + Nodes.freePort());
            settings.put("listener.outside.rocketmq.broker.advertised-port", "" + (200 + id));
            settings.put("listener.secure.port", "" + Nodes.freePort());
            settings.put("listener.secure.tls", "require");
            settings.put("listener.secure.tls.certificate", certificate.toString());
            settings.put("listener.secure.tls.key", authority.key("node").toString());
            settings.put("listener.secure.rocketmq.namesrv.port", "" + Nodes.freePort());
            settings.put("listener.secure.rocketmq.broker.port", "0");
            SETTINGS.put(id, settings);
        }
        cluster = new TestCluster(dir, 3, SETTINGS::get);
        for (int id = 1; id <= 3; id++) {
            int node = id;
            Nodes.await("all listeners are recorded", () -> metadata(node).getNodesCount() == 3);
        }
        outside = RaftMqClient.connect("localhost:" + MAPPED.get(1).outer);
        outside.admin().createTopic("orders", 1, TopicSettings.defaults());
    }

    @AfterAll
    static void stop() throws IOException {
        outside.close();
        cluster.close();
        for (PortMapping mapping : MAPPED.values()) {
            mapping.close();
        }
    }

    @Test
    void aClientBehindMappedPortsSurvivesAFailover() throws Exception {
        try (Producer producer = outside.producer()) {
            long first = producer.send(Message.of("orders", new byte[1])).offset();
            int leader = leader();
            cluster.stop(leader);
            try {
                assertThat(producer.send(Message.of("orders", new byte[1])).offset())
                        .isEqualTo(first + 1);
            } finally {
                cluster.start(leader);
            }
        }
    }

    @Test
    void metadataAndLeaderHintsNameTheListenerThatWasAsked() throws Exception {
        assertThat(metadata(1).getNodesList())
                .hasSize(3)
                .allSatisfy(node -> assertThat(node.getHost() + ":" + node.getPort())
                        .isEqualTo("localhost:" + MAPPED.get(node.getId()).outer));
        LeaderHint[] hint = new LeaderHint[1];
        Nodes.await("a follower names the leader", () -> {
            try (WireProbe follower = new WireProbe(MAPPED.get(leader() % 3 + 1).outer)) {
                WireProbe.Reply reply = follower.ask(
                        ApiKey.FETCH,
                        FetchRequest.newBuilder()
                                .setTopicUid(metadata(1).getTopics(0).getUid())
                                .build());
                hint[0] = reply.failed() && reply.failure().hasLeader()
                        ? reply.failure().getLeader()
                        : null;
                return hint[0] != null;
            }
        });
        assertThat(hint[0].getHost() + ":" + hint[0].getPort())
                .isEqualTo("localhost:" + MAPPED.get(hint[0].getNodeId()).outer);
    }

    @Test
    void nodeToNodeApisAreRefused() throws Exception {
        try (WireProbe probe = new WireProbe(MAPPED.get(1).outer)) {
            for (ApiKey<?, ?> api :
                    ApiKey.values().stream().filter(ApiKey::isBetweenNodes).toList()) {
                assertThat(probe.ask(api, PingRequest.getDefaultInstance()).code())
                        .as(api.name())
                        .isEqualTo(ErrorCode.FORBIDDEN);
            }
        }
    }

    @Test
    void eachListenerHasItsOwnTlsAndAccessMode() throws Exception {
        int secure = Integer.parseInt(SETTINGS.get(1).get("listener.secure.port"));
        try (WireProbe inner = new WireProbe(cluster.node(1).clientPort());
                WireProbe plain = new WireProbe(secure);
                WireProbe anonymous = WireProbe.overTls(secure, authority.file())) {
            assertThat(inner.ask(ApiKey.METADATA, MetadataRequest.getDefaultInstance())
                            .code())
                    .isEqualTo(ErrorCode.UNAUTHENTICATED);
            assertThat(plain.ask(ApiKey.METADATA, MetadataRequest.getDefaultInstance())
                            .code())
                    .isEqualTo(ErrorCode.TLS_REQUIRED);
            assertThat(anonymous
                            .ask(ApiKey.METADATA, MetadataRequest.getDefaultInstance())
                            .code())
                    .isEqualTo(ErrorCode.UNAUTHENTICATED);
        }
        try (RaftMqClient client = RaftMqClient.connect(ClientOptions.builder("127.0.0.1:" + secure)
                        .tls(TlsOptions.trusting(authority.file()))
                        .credentials(ClusterKey.USER, KEY.toCharArray())
                        .build());
                Producer producer = client.producer()) {
            assertThat(producer.send(Message.of("orders", new byte[1])).offset())
                    .isNotNegative();
        }
        assertThat(ask(SETTINGS.get(1).get("listener.secure.rocketmq.namesrv.port"), route())
                        .remark())
                .contains("listener.secure.tls=require");
        assertThat(ask(cluster.node(1).rocketMqAddress().orElseThrow(), route()).remark())
                .contains("requires signed requests");
    }

    @Test
    void rocketMqRoutesNameTheListenerAndItsRequestsAreForwarded() throws Exception {
        JsonNode[] brokers = new JsonNode[1];
        Nodes.await("a route with all nodes", () -> {
            brokers[0] = new ObjectMapper()
                    .readTree(ask(SETTINGS.get(1).get("listener.outside.rocketmq.namesrv.port"), route())
                            .body())
                    .path("brokerDatas");
            return IntStream.rangeClosed(1, 3)
                    .allMatch(id -> brokers[0]
                            .path(0)
                            .path("brokerAddrs")
                            .path("" + id)
                            .asText()
                            .equals("localhost:" + (200 + id)));
        });
        assertThat(brokers[0].path(1).path("brokerAddrs").path("0").asText()).matches("localhost:10[123]");
        for (int id = 1; id <= 3; id++) {
            Command offset = ask(
                    SETTINGS.get(id).get("listener.outside.rocketmq.broker.port"),
                    Command.request(GET_MAX_OFFSET, Map.of("topic", "orders", "queueId", "0")));
            assertThat(offset.code()).as(offset.remark()).isZero();
        }
    }

    @Test
    void anAnonymousRocketMqProducerSendsThroughAnOpenListener() throws Exception {
        for (int id = 1; id <= 3; id++) {
            String port = SETTINGS.get(id).get("listener.outside.rocketmq.broker.port");
            Command send = Command.request(
                            SEND_MESSAGE, Map.of("topic", "orders", "queueId", "0", "bornTimestamp", "1"))
                    .withBody(new byte[1]);
            Command[] sent = new Command[1];
            Nodes.await("a send that is stored or refused for good", () -> {
                sent[0] = ask(port, send);
                return sent[0].code() == ResponseCode.SUCCESS || sent[0].code() == ResponseCode.NO_PERMISSION;
            });
            assertThat(sent[0].code()).as(sent[0].remark()).isZero();
        }
    }

    @Test
    void transactionChecksNameTheProducersListener() throws Exception {
        String half = "TRAN_MSG\u0001true\u0002PGROUP\u0001shop\u0002UNIQ_KEY\u0001A";
        Command send = Command.request(310, Map.of("a", "shop", "b", "orders", "e", "0", "g", "1", "i", half))
                .withBody(new byte[1]);
        Command heartbeat = Command.request(34, Map.of())
                .withBody("{\"clientID\":\"c\",\"producerDataSet\":[{\"groupName\":\"shop\"}]}".getBytes(UTF_8));
        String follower = SETTINGS.get(leader() % 3 + 1).get("listener.outside.rocketmq.broker.port");
        try (RemotingProbe probe = new RemotingProbe(follower, null)) {
            Nodes.await("the half message is stored", () -> probe.ask(send).code() == 0);
            Nodes.await("a check", () -> probe.ask(heartbeat).code() == 0 && !probe.pushed.isEmpty());
            String id = probe.pushed.get(0).text("offsetMsgId");
            int port = Integer.parseInt(id.substring(id.length() - 24, id.length() - 16), 16);
            assertThat(port).isBetween(201, 203);
        }
    }

    private static Command route() {
        return Command.request(RouteHandler.CODE, Map.of("topic", "orders"));
    }

    private static Command ask(String port, Command request) throws IOException {
        try (RemotingProbe probe = new RemotingProbe(port, null)) {
            return probe.ask(request);
        }
    }

    private static int leader() throws Exception {
        int[] leader = {-1};
        Nodes.await("a leader", () -> {
            MetadataResponse metadata = metadata(1);
            leader[0] = metadata.getTopicsCount() == 0
                    ? -1
                    : metadata.getTopics(0).getPartitions(0).getLeader();
            return leader[0] > 0;
        });
        return leader[0];
    }

    private static MetadataResponse metadata(int node) throws IOException {
        try (WireProbe probe = new WireProbe(MAPPED.get(node).outer)) {
            WireProbe.Reply reply = probe.ask(ApiKey.METADATA, MetadataRequest.getDefaultInstance());
            return reply.failed() ? MetadataResponse.getDefaultInstance() : reply.as(MetadataResponse.parser());
        }
    }
}
