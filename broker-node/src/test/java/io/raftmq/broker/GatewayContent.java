package io.raftmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.RecallMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.SendMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.SendResultEntry;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.client.Admin;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.User;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * For the release fixtures: what classic, gRPC and HTTP clients leave in a cluster, and the handles that they still hold. Each
 * protocol has a topic and a group of its name.
 */
public final class GatewayContent implements AutoCloseable {
    private static final String CLASSIC = "classic";
    private static final String GRPC = "grpc";
    private static final String HTTP = "http";
    private static final String RETRIES = "%RETRY%" + CLASSIC;
    private static final String DEAD_LETTERS = "%DEAD%" + CLASSIC;

    public static final List<String> TOPICS = List.of(CLASSIC, GRPC, HTTP, RETRIES, DEAD_LETTERS);
    public static final User USER = new User("gateways", true, User.Grants.NONE, true);

    private static final int QUERY_OFFSET = 14;
    private static final int COMMIT_OFFSET = 15;
    private static final int MAX_OFFSET = 30;
    private static final int VIEW_MESSAGE = 33;
    private static final int HEARTBEAT = 34;
    private static final int SEND_BACK = 36;
    private static final int SEND = 10;
    private static final int RECALL = 370;
    private static final long HOUR_MS = 3_600_000;
    private static final GrpcRequests GRPC_REQUESTS = new GrpcRequests(GRPC, GRPC);

    private final Admin admin;
    private final RemotingRequests classicRequests;
    private final RemotingProbe classic;
    private final GrpcProbe grpc;
    private final RestClient http;

    /** Connects to a node of a cluster that has the content. */
    public GatewayContent(BrokerNode node, Admin admin) throws Exception {
        this.admin = admin;
        Nodes.await("the node knows the user", () -> node.api().image().users().get(USER.name()) != null);
        classicRequests = new RemotingRequests(
                CLASSIC,
                CLASSIC,
                "member",
                node.api().image().topic(CLASSIC).orElseThrow().uid());
        String address = node.rocketMq().brokerAddress();
        String host = address.substring(0, address.lastIndexOf(':'));
        classic = new RemotingProbe(host, address, USER.name());
        Nodes.await(
                "a leader", () -> classic.ask(classicRequests.of(MAX_OFFSET)).code() == 0);
        grpc = new GrpcProbe(host, node, null).as(USER.name());
        http = new RestClient(host, node.httpPort());
    }

    /** Returns the handles, by name. */
    public static Map<String, String> write(BrokerNode node, Admin admin) throws Exception {
        for (String topic : List.of(CLASSIC, GRPC, HTTP)) {
            admin.createTopic(topic, 1, TopicSettings.defaults().withRetention(Duration.ofMillis(-1)));
        }
        admin.createUser(
                USER,
                GuardedGateway.PASSWORD,
                RemotingProbe.secretOf(USER.name()).toCharArray());
        Map<String, String> handles = new TreeMap<>();
        try (GatewayContent content = new GatewayContent(node, admin)) {
            content.writeClassic(handles);
            content.writeGrpc(handles);
            content.writeHttp(handles);
        }
        return handles;
    }

    private void writeClassic(Map<String, String> handles) throws Exception {
        ask(classicRequests.of(HEARTBEAT));
        ask(classicRequests.of(SEND).withBody("failed".getBytes(UTF_8)));
        handles.put(
                "classic.offset-id",
                ask(classicRequests.of(SEND).withBody("waiting".getBytes(UTF_8)))
                        .text("msgId"));
        String timed = RemotingSamples.properties("UNIQ_KEY", "7F02", "TIMER_DELAY_SEC", "3600");
        handles.put(
                "classic.recall",
                ask(classicRequests.of(SEND, "properties", timed)).text("recallHandle"));
        ask(classicRequests.of(SEND_BACK, "delayLevel", "18"));
        ask(classicRequests.of(SEND_BACK, "delayLevel", "-1"));
        ask(classicRequests.of(COMMIT_OFFSET, "commitOffset", "1"));
        Nodes.await(
                "the group is registered", () -> admin.describeGroup(CLASSIC).isPresent());
    }

    private void writeGrpc(Map<String, String> handles) throws Exception {
        Nodes.await(
                "the group has started",
                () -> grpc.code("ReceiveMessage", GRPC_REQUESTS.receive().build()) == Code.MESSAGE_NOT_FOUND);
        send("leased", UnaryOperator.identity());
        handles.put(
                "grpc.receipt",
                grpc.receive(GRPC_REQUESTS.receive().setInvisibleDuration(ProtoTimes.duration(HOUR_MS)))
                        .get(0)
                        .getSystemProperties()
                        .getReceiptHandle());
        send("waiting", UnaryOperator.identity());
        var due = ProtoTimes.timestamp(System.currentTimeMillis() + HOUR_MS);
        handles.put(
                "grpc.recall",
                send("timed", timed -> timed.setMessageType(MessageType.DELAY).setDeliveryTimestamp(due))
                        .getRecallHandle());
        handles.put(
                "grpc.transaction",
                send("half", half -> half.setMessageType(MessageType.TRANSACTION))
                        .getTransactionId());
    }

    private void writeHttp(Map<String, String> handles) throws Exception {
        call("POST /topics/http/messages", "{'body': 'leased'}");
        handles.put("http.receipt", receiveOverHttp().text("/messages/0/receipt"));
        handles.put(
                "http.message-id",
                call("POST /topics/http/messages", "{'body': 'waiting'}").text("/id"));
    }

    /** Checks that each handle still acts on its own message. */
    public void useHandles(Map<String, String> handles) throws Exception {
        long offset = Long.parseLong(handles.get("classic.offset-id").substring(16), 16);
        assertThat(ask(classicRequests.of(VIEW_MESSAGE, "offset", "" + offset)).body())
                .asString(UTF_8)
                .contains("waiting");
        assertThat(List.of(timers(CLASSIC), timers(GRPC))).containsOnly(1);
        ask(classicRequests.of(RECALL, "recallHandle", handles.get("classic.recall")));
        RecallMessageRequest recall = RecallMessageRequest.newBuilder()
                .setTopic(GrpcRequests.named(GRPC))
                .setRecallHandle(handles.get("grpc.recall"))
                .build();
        assertThat(grpc.code("RecallMessage", recall)).isEqualTo(Code.OK);
        assertThat(List.of(timers(CLASSIC), timers(GRPC))).containsOnly(0);

        assertThat(List.of(progress(GRPC).outstanding(), progress(HTTP).outstanding()))
                .containsOnly(1L);
        assertThat(grpc.code("AckMessage", GRPC_REQUESTS.ack(handles.get("grpc.receipt"))))
                .isEqualTo(Code.OK);
        call("POST /groups/http/ack", "{'receipts': ['" + handles.get("http.receipt") + "']}");
        assertThat(List.of(progress(GRPC).outstanding(), progress(HTTP).outstanding()))
                .containsOnly(0L);

        assertThat(grpc.code("EndTransaction", GRPC_REQUESTS.commit(handles.get("grpc.transaction"))))
                .isEqualTo(Code.OK);
        assertThat(body(GRPC, 2)).isEqualTo("half");
        assertThat(call("GET /messages/" + handles.get("http.message-id"), "").text("/body"))
                .isEqualTo("waiting");
    }

    /** Checks that each group continues at its position. */
    public void resumeGroups() throws Exception {
        ask(classicRequests.of(HEARTBEAT));
        assertThat(ask(classicRequests.of(QUERY_OFFSET)).number("offset")).isOne();
        assertThat(timers(RETRIES)).isOne();
        assertThat(body(DEAD_LETTERS, 0)).isEqualTo("failed");
        assertThat(grpc.receive(GRPC_REQUESTS.receive()).get(0).getBody().toStringUtf8())
                .isEqualTo("waiting");
        assertThat(receiveOverHttp().text("/messages/0/body")).isEqualTo("waiting");
    }

    private int timers(String topic) {
        return admin.timers(new TopicPartition(topic, 0), null, 10).size();
    }

    private String body(String topic, long offset) {
        return admin.message(new TopicPartition(topic, 0), offset).orElseThrow().bodyAsString();
    }

    private GroupDescription.Progress progress(String name) {
        return admin.groupProgress(name, name).get(0);
    }

    private Command ask(Command request) throws IOException {
        Command response = classic.ask(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private SendResultEntry send(String body, UnaryOperator<SystemProperties.Builder> change) throws Exception {
        SendMessageResponse response = SendMessageResponse.parseFrom(grpc.ask(
                "SendMessage",
                GRPC_REQUESTS.send(
                        ByteString.copyFromUtf8(body), properties -> change.apply(properties.setMessageId(body)))));
        assertThat(response.getStatus().getCode()).as("%s", response).isEqualTo(Code.OK);
        return response.getEntries(0);
    }

    private RestClient.Reply receiveOverHttp() throws Exception {
        return call("POST /groups/http/receive", "{'topic': 'http', 'max': 1, 'wait': '20s', 'lease': '1h'}");
    }

    private RestClient.Reply call(String line, String json) throws Exception {
        RestClient.Reply reply = http.call(USER.name(), line, json);
        assertThat(reply.status()).as("%s", reply).isIn(200, 201);
        return reply;
    }

    @Override
    public void close() throws IOException {
        grpc.close();
        classic.close();
    }
}
