package io.raftmq.broker.system.remoting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.GuardedGateway;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.gateway.grpc.proto.Address;
import io.raftmq.broker.gateway.grpc.proto.AddressScheme;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Endpoints;
import io.raftmq.broker.gateway.grpc.proto.HeartbeatRequest;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.Permission;
import io.raftmq.broker.gateway.grpc.proto.QueryRouteResponse;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.session.Methods;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.User;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests as RocketMQ's clients for C++, Go, Node.js and Python write them. */
@Tag("cluster")
class ClientHabitsTest {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static GuardedGateway gateway;

    private RemotingProbe probe;
    private RemotingRequests requests;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        gateway = new GuardedGateway(
                dir,
                List.of(GuardedGateway.KEY),
                Map.of("access", "accept", "grpc.port", "0", "rocketmq.transaction-check-interval", "1s"));
    }

    @AfterAll
    static void stop() {
        gateway.close();
    }

    @BeforeEach
    void populate() throws Exception {
        int number = NAMES.incrementAndGet();
        probe = gateway.probe(null);
        requests = gateway.populate(probe, "topic" + number, "group" + number, "client" + number);
    }

    @AfterEach
    void disconnect() throws Exception {
        probe.close();
    }

    @Test
    void aliOnsSendsBackTheMessageThatItFailed() throws Exception {
        String sent =
                ok(aliOns(requests.of(310).withBody("failed".getBytes(UTF_8)))).text("msgId");
        byte[] message = ok(aliOns(requests.of(11, "queueOffset", "1"))).body();
        long number = (long) (double) ByteBuffer.wrap(message).getLong(28);
        assertThat(HexFormat.of().formatHex(message, 64, 72) + HexFormat.of().toHexDigits(number))
                .isEqualToIgnoringCase(sent);
        assertThat(text(ok(requests.of(33, "offset", "" + number)))).contains("failed");

        Nodes.await(
                "a leader of the dead-letter topic",
                () -> probe.ask(sendBack(number, sent, requests.topic())).code() == 0);

        assertThat(text(ok(requests.of(11, "topic", "%DLQ%" + requests.group()))))
                .contains("failed", sent)
                .doesNotContain(RemotingRequests.BODY);
        assertThat(probe.ask(sendBack(number, sent, "deleted")).remark()).contains("is not stored");
        assertThat(probe.ask(sendBack(1L << 53, sent, requests.topic())).remark())
                .contains("rounded");
    }

    @Test
    void aCppMemberWritesEnumsAsNumbersAndReadsAResetAsAnArray() throws Exception {
        ok(cpp(heartbeat("screens", "0")));

        assertThat(text(ok(requests.of(203, "consumerGroup", "screens"))))
                .contains("BROADCASTING", "CONSUME_PASSIVELY", "CONSUME_FROM_FIRST_OFFSET");
        ok(with(requests.of(222), Map.of("group", "screens", "offset", "1")));
        assertThat(probe.pushed)
                .filteredOn(request -> request.code() == 220)
                .extracting(ClientHabitsTest::text)
                .containsExactly("{\"offsetTable\":[{\"brokerName\":\"raftmq\",\"queueId\":0,\"topic\":\""
                        + requests.topic() + "\",\"offset\":1}]}");
        assertThat(probe.ask(cpp(heartbeat("screens", "7"))).remark()).contains("messageModel");
    }

    @Test
    void aResetThatAliOnsWouldIgnoreIsRefused() throws Exception {
        ok(aliOns(heartbeat("boards", "\"BROADCASTING\"")));

        assertThat(probe.ask(with(requests.of(222), Map.of("group", "boards", "offset", "1")))
                        .remark())
                .contains("ignores resets");
    }

    @Test
    void aCppBatchIsFlaggedByANumber() throws Exception {
        Command batch = requests.of(310, "batch", "1").withBody(RemotingSamples.batch("", "a", "b"));

        assertThat(ok(cpp(batch)).text("msgId").split(",", -1)).hasSize(2);
    }

    @Test
    void anEmptyAccessKeyIsAnonymous() throws Exception {
        ok(cpp(RemotingProbe.signed(requests.of(310), "", "any")));

        assertThat(probe.ask(RemotingProbe.signed(requests.of(310), "unknown", "any"))
                        .code())
                .isNotZero();
    }

    @Test
    void aFailedOffsetQueryDoesNotReadAsNoOffset() throws Exception {
        Command failing = requests.of(14, "queueId", "5");

        assertThat(ok(cpp(failing)).number("offset")).isEqualTo(-2);
        assertThat(ok(aliOns(failing)).number("offset")).isEqualTo(-2);
        assertThat(probe.ask(failing).code()).isNotZero();
    }

    /** Their commits lack the one-way flag, as those of tools do. */
    @Test
    void aReconnectedGoOrAliOnsConsumerDoesNotUndoAReset() throws Exception {
        Command commit = requests.of(15, "commitOffset", "1");
        ok(commit);
        ok(requests.of(222, "offset", "0"));

        try (RemotingProbe reconnected = gateway.probe(null)) {
            assertThat(reconnected.askAll(List.of(
                            from("GO", 317, commit), aliOns(commit), aliOns(requests.of(15, "commitOffset", "-1")))))
                    .allMatch(response -> response.code() == 0);
        }

        assertThat(ok(requests.of(14)).number("offset")).isZero();
    }

    @Test
    void aSettingAllowsUnsignedRouteRequestsAndNothingElse(@TempDir Path dir) throws Exception {
        try (var guarded =
                new GuardedGateway(dir, List.of(GuardedGateway.KEY), Map.of("rocketmq.unsigned-routes", "true"))) {
            guarded.createUser("admin", true, User.Grants.NONE);
            try (RemotingProbe admin = guarded.loggedIn("admin")) {
                requests = guarded.populate(admin, "orders", "billing", "client");
            }
            try (RemotingProbe unsigned = guarded.probe(null)) {
                assertThat(text(unsigned.ask(requests.of(105)))).contains("\"readQueueNums\":1");
                for (int code : new int[] {11, 12, 17, 34, 105, 106, 206, 310}) {
                    assertThat(unsigned.ask(requests.of(code)).code())
                            .as("request %s", code)
                            .isEqualTo(code == 105 ? 0 : ResponseCode.NO_PERMISSION);
                }
                assertThat(unsigned.ask(RemotingProbe.signed(requests.of(310), "", "any"))
                                .code())
                        .isEqualTo(ResponseCode.NO_PERMISSION);
                assertThat(unsigned.ask(RemotingProbe.signed(requests.of(105), "admin", "wrong"))
                                .code())
                        .isNotZero();
            }
        }
    }

    @Test
    void aPythonProducerThatHasLostItsStreamIsStillAskedAboutTransactions() throws Exception {
        GrpcRequests calls = new GrpcRequests(requests.topic(), "");
        Endpoints name = GrpcRequests.ENDPOINTS;
        Endpoints first = endpoints(AddressScheme.IPv4, "127.0.0.1");
        Endpoints second = endpoints(AddressScheme.IPv4, "127.0.0.2");
        try (GrpcProbe before = new GrpcProbe(gateway.node, null);
                GrpcProbe python = new GrpcProbe(gateway.node, null)) {
            python.headers.put("x-mq-language", "PYTHON");
            assertThat(before.code("SendMessage", calls.send(each -> each.setMessageType(MessageType.TRANSACTION))))
                    .isEqualTo(Code.OK);
            assertThat(spares(python, name)).as("while it starts").isEmpty();
            python.ask(
                    "Heartbeat",
                    HeartbeatRequest.newBuilder()
                            .setClientType(ClientType.PRODUCER)
                            .build());

            for (var form : Map.of(
                            name,
                            List.of(endpoints(AddressScheme.DOMAIN_NAME, "LOCALHOST")),
                            first,
                            List.of(endpoints(AddressScheme.DOMAIN_NAME, "127.0.0.1")),
                            first.toBuilder().mergeFrom(second).build(),
                            List.of(first, second))
                    .entrySet()) {
                assertThat(spares(python, form.getKey())).isEqualTo(form.getValue());
                assertThat(spares(python, form.getKey()))
                        .as("in every other route")
                        .isEmpty();
            }

            GrpcProbe.Call silent = python.open(Methods.MESSAGING + "Telemetry", null, Duration.ofMinutes(2));
            assertThat(TelemetryCommand.parseFrom(silent.next()).hasRecoverOrphanedTransactionCommand())
                    .isTrue();
            assertThat(spares(python, name)).as("once it has a stream").isEmpty();
        }
    }

    private List<Endpoints> spares(GrpcProbe python, Endpoints given) throws Exception {
        byte[] route = python.ask(
                "QueryRoute",
                new GrpcRequests(requests.topic(), "")
                        .route()
                        .setEndpoints(given)
                        .build());
        return QueryRouteResponse.parseFrom(route).getMessageQueuesList().stream()
                .filter(queue -> queue.getPermission() == Permission.NONE)
                .map(queue -> queue.getBroker().getEndpoints())
                .toList();
    }

    private static Endpoints endpoints(AddressScheme scheme, String host) {
        return Endpoints.newBuilder()
                .setScheme(scheme)
                .addAddresses(Address.newBuilder().setHost(host).setPort(1))
                .build();
    }

    private Command heartbeat(String group, String model) {
        return requests.of(34).withBody("""
                {"clientID":"%s","consumerDataSet":[{"groupName":"%s","consumeType":1,"messageModel":%s,"consumeFromWhere":4,
                 "subscriptionDataSet":[{"topic":"%s","subString":"*","subVersion":"1"}]}]}
                """.formatted(requests.client(), group, model, requests.topic())
                .getBytes(UTF_8));
    }

    private Command sendBack(long number, String id, String topic) {
        return aliOns(with(
                requests.of(36),
                Map.of("offset", "" + number, "originMsgId", id, "originTopic", topic, "delayLevel", "-1")));
    }

    private Command ok(Command request) throws Exception {
        Command response = probe.ask(request);
        assertThat(response.code()).as(response.remark()).isZero();
        return response;
    }

    private static String text(Command command) {
        return new String(command.body(), UTF_8);
    }

    private static Command with(Command request, Map<String, String> changed) {
        Map<String, String> fields = new HashMap<>(request.fields());
        fields.putAll(changed);
        return request.withFields(fields);
    }

    static Command aliOns(Command request) {
        return from("JAVA", 121, request);
    }

    private static Command cpp(Command request) {
        return from("CPP", 333, request);
    }

    private static Command from(String language, int version, Command request) {
        return new Command(request.code(), false, language, version, 0, 0, null, request.fields(), request.body());
    }
}
