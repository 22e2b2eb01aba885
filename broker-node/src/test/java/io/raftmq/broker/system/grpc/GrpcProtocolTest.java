package io.raftmq.broker.system.grpc;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.gateway.grpc.codec.Handle;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.Statuses;
import io.raftmq.broker.gateway.grpc.proto.AckMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.Address;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.DigestType;
import io.raftmq.broker.gateway.grpc.proto.Encoding;
import io.raftmq.broker.gateway.grpc.proto.Endpoints;
import io.raftmq.broker.gateway.grpc.proto.FilterExpression;
import io.raftmq.broker.gateway.grpc.proto.FilterType;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.MessageQueue;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.QueryRouteResponse;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.SendMessageResponse;
import io.raftmq.broker.gateway.grpc.proto.Settings;
import io.raftmq.broker.gateway.grpc.proto.SystemProperties;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.session.ClientClock;
import io.raftmq.broker.gateway.remoting.codec.RemotingSamples;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.KeyedPartition;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.IntStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bad input, limits, and the habits of the clients that no test can run. */
@Tag("cluster")
class GrpcProtocolTest {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final UnaryOperator<SystemProperties.Builder> PLAIN = UnaryOperator.identity();
    private static final Logger LIBRARY_LOG = Logger.getLogger("io.grpc");

    private static BrokerNode node;
    private static RaftMqClient client;

    private final GrpcRequests requests = new GrpcRequests("topic" + NAMES.incrementAndGet(), "group" + NAMES.get());
    private final GrpcProbe probe = new GrpcProbe(node, null);

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        LIBRARY_LOG.setLevel(Level.WARNING);
        node = Nodes.start(Nodes.config(
                1,
                dir,
                Map.of(
                        "grpc.port",
                        "0",
                        "topic.auto-create",
                        "false",
                        "net.max-frame",
                        "1MiB",
                        "net.max-in-flight-bytes",
                        "512KiB",
                        "net.max-connections-per-address",
                        "8")));
        Nodes.await(
                "ready",
                () -> node.view().notReadyBecause().isEmpty()
                        && apiOf(node).image().featureLevel() >= 3);
        client = RaftMqClient.connect("127.0.0.1:" + node.clientPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        node.close();
        LIBRARY_LOG.setLevel(null);
    }

    @BeforeEach
    void createTopic() throws Exception {
        client.admin().createTopic(requests.topic(), 1, TopicSettings.defaults().withMaxMessageBytes(64 << 10));
        var partition =
                apiOf(node).image().topic(requests.topic()).orElseThrow().group(0);
        Nodes.await("a leader", () -> {
            var replica = node.view().partitions().get(partition);
            return replica != null && replica.status().leads();
        });
    }

    @AfterEach
    void nothingIsLeftOfAConnection() throws Exception {
        probe.close();
        var gateway = node.view().frontEnds().grpc().running().orElseThrow();
        Nodes.await(
                "all memory is released",
                () -> node.view().server().requestBytes() == 0
                        && gateway.clients().isEmpty()
                        && gateway.counters().connections().get() == 0);
    }

    @Test
    void malformedAndEmptyRequestsGetAStatus() throws Exception {
        for (String method : requests.byMethod(1).keySet()) {
            assertThat(probe.code(method, new byte[] {0x0A, 0x7F, 1}))
                    .as(method)
                    .isEqualTo(Code.BAD_REQUEST);
            if (!method.equals("Heartbeat") && !method.equals("Telemetry")) {
                assertThat(probe.code(method, new byte[0])).as(method).isIn(Code.BAD_REQUEST, Code.ILLEGAL_TOPIC);
            }
        }
        assertThat(probe.code("Telemetry", requests.settings(ClientType.CLIENT_TYPE_UNSPECIFIED)))
                .isEqualTo(Code.UNRECOGNIZED_CLIENT_TYPE);
        assertThat(probe.code("Telemetry", requests.settings(ClientType.PULL_CONSUMER)))
                .isEqualTo(Code.NOT_IMPLEMENTED);
        assertThat(probe.code("QueryRoute", requests.route().clearEndpoints().build()))
                .isEqualTo(Code.ILLEGAL_ACCESS_POINT);
        assertThat(probe.code(
                        "QueryRoute",
                        requests.route().setTopic(GrpcRequests.named("missing")).build()))
                .isEqualTo(Code.TOPIC_NOT_FOUND);
        assertThat(probe.code("EndTransaction", requests.commit("forged"))).isEqualTo(Code.INVALID_TRANSACTION_ID);
        assertThat(probe.open("apache.rocketmq.v2.Admin/ChangeLogLevel", new byte[0], Duration.ofMinutes(1))
                        .end()
                        .getCode())
                .isEqualTo(io.grpc.Status.Code.UNIMPLEMENTED);
        probe.headers.clear();
        assertThat(probe.code("QueryRoute", requests.route().build())).isEqualTo(Code.CLIENT_ID_REQUIRED);
    }

    @Test
    void aBadMessageIsRefusedWithItsOwnCode() throws Exception {
        assertThat(send(each -> each.clearMessageId())).isEqualTo(Code.ILLEGAL_MESSAGE_ID);
        assertThat(send(each -> each.setTag("a|b"))).isEqualTo(Code.ILLEGAL_MESSAGE_TAG);
        assertThat(send(each -> each.addAllKeys(Collections.nCopies(17, "k k"))))
                .isEqualTo(Code.ILLEGAL_MESSAGE_KEY);
        assertThat(send(each -> each.setPriority(-1))).isEqualTo(Code.BAD_REQUEST);
        assertThat(send(each -> each.setLiteTopic("lite"))).isEqualTo(Code.MESSAGE_PROPERTY_CONFLICT_WITH_TYPE);
        assertThat(send(each -> each.setBodyEncoding(Encoding.GZIP))).isEqualTo(Code.MESSAGE_CORRUPTED);
        assertThat(send(each -> each.setDeliveryTimestamp(ProtoTimes.timestamp(Long.MAX_VALUE))))
                .isEqualTo(Code.ILLEGAL_DELIVERY_TIME);
        assertThat(probe.code(
                        "SendMessage",
                        requests.send(gzip(new byte[1 << 20]), each -> each.setBodyEncoding(Encoding.GZIP))))
                .isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        assertThat(probe.code("SendMessage", requests.send(zeros(100 << 10), PLAIN)))
                .isEqualTo(Code.MESSAGE_BODY_TOO_LARGE);
        assertThat(probe.code("SendMessage", requests.send(zeros(900 << 10), PLAIN)))
                .as("above the connection's memory")
                .isEqualTo(Code.TOO_MANY_REQUESTS);
        assertThat(probe.open("SendMessage", requests.send(zeros(2 << 20), PLAIN))
                        .end()
                        .getCode())
                .as("above net.max-frame")
                .isEqualTo(io.grpc.Status.Code.RESOURCE_EXHAUSTED);
        assertThat(SendMessageResponse.parseFrom(probe.ask("SendMessage", requests.send(PLAIN)))
                        .getEntries(0)
                        .getOffset())
                .isZero();
    }

    @Test
    void aBadReceiveIsRefusedWithItsOwnCode() throws Exception {
        assertThat(receive(requests.receive().setBatchSize(0))).isEqualTo(Code.BAD_REQUEST);
        assertThat(receive(requests.receive().setAttemptId("a".repeat(256)))).isEqualTo(Code.BAD_REQUEST);
        assertThat(receive(requests.receive().clearInvisibleDuration())).isEqualTo(Code.ILLEGAL_INVISIBLE_TIME);
        assertThat(receive(requests.receive().setLongPollingTimeout(ProtoTimes.duration(-1_000))))
                .isEqualTo(Code.ILLEGAL_POLLING_TIME);
        assertThat(receive(requests.receive().setGroup(GrpcRequests.named("a/b"))))
                .isEqualTo(Code.ILLEGAL_CONSUMER_GROUP);
        assertThat(receive(requests.receive()
                        .setFilterExpression(FilterExpression.newBuilder()
                                .setType(FilterType.SQL)
                                .setExpression("a >"))))
                .isEqualTo(Code.ILLEGAL_FILTER_EXPRESSION);
        assertThat(receive(requests.receive())).isEqualTo(Code.MESSAGE_NOT_FOUND);
    }

    @Test
    void forgedAndStaleHandlesAreInvalidAndDoNotFailTheOthers() throws Exception {
        String handle = sendAndReceive(requests.receive()).getSystemProperties().getReceiptHandle();
        Handle real = Handle.receipt(handle, requests.group());
        List<String> invalid = List.of(
                "",
                "!".repeat(handle.length()),
                real.encode("another-group"),
                new Handle(real.kind(), real.topicUid(), 0, real.position(), Long.MAX_VALUE).encode(requests.group()),
                new Handle(real.kind(), real.topicUid(), 0, Long.MAX_VALUE, real.token()).encode(requests.group()),
                new Handle(real.kind(), real.topicUid(), 99, 0, real.token()).encode(requests.group()),
                new Handle(real.kind(), 9_999, 0, 0, real.token()).encode(requests.group()));
        for (String each : invalid) {
            assertThat(probe.code("ChangeInvisibleDuration", requests.change(each, 5_000)))
                    .isEqualTo(Code.INVALID_RECEIPT_HANDLE);
        }

        AckMessageResponse response = AckMessageResponse.parseFrom(
                probe.ask("AckMessage", requests.ack(invalid.get(0), invalid.get(4), handle)));

        assertThat(response.getStatus().getCode()).isEqualTo(Code.MULTIPLE_RESULTS);
        assertThat(response.getEntriesList())
                .map(entry -> entry.getStatus().getCode())
                .containsExactly(Code.INVALID_RECEIPT_HANDLE, Code.INVALID_RECEIPT_HANDLE, Code.OK);
    }

    @Test
    void connectionsCountAgainstTheNodesLimit() throws Exception {
        String address = node.grpcAddress().orElseThrow();
        long refused = node.view().server().counters().refused();
        List<Socket> sockets = new ArrayList<>();
        try {
            for (int i = 0; i < 9; i++) {
                sockets.add(new Socket("127.0.0.1", Integer.parseInt(address.substring(address.indexOf(':') + 1))));
            }
            Nodes.await("a refusal", () -> node.view().server().counters().refused() > refused);
            assertThat(node.view().server().openConnections()).isEqualTo(8);
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    /** Node.js fails on a second address and C# ignores it; Java retries only on another broker name; old clients fail on new types. */
    @Test
    void aRouteHasOnlyTheAddressesThatTheClientNamed() throws Exception {
        List<MessageQueue> one = QueryRouteResponse.parseFrom(
                        probe.ask("QueryRoute", requests.route().build()))
                .getMessageQueuesList();
        Endpoints two = GrpcRequests.ENDPOINTS.toBuilder()
                .addAddresses(Address.newBuilder().setHost("localhost").setPort(2))
                .build();
        List<MessageQueue> rotated = QueryRouteResponse.parseFrom(probe.ask(
                        "QueryRoute", requests.route().setEndpoints(two).build()))
                .getMessageQueuesList();

        assertThat(one).map(queue -> queue.getBroker().getEndpoints()).containsOnly(GrpcRequests.ENDPOINTS);
        assertThat(one).map(queue -> queue.getBroker().getName()).hasSize(3).doesNotHaveDuplicates();
        assertThat(one)
                .allMatch(queue -> queue.getBroker().getId() == 0
                        && !queue.getAcceptMessageTypesList().contains(MessageType.PRIORITY));
        assertThat(rotated)
                .map(queue -> queue.getBroker().getEndpoints().getAddresses(0).getPort())
                .containsExactly(1, 2, 1, 2);
    }

    /** As the C++ client sends it. */
    @Test
    void zlibIsTakenUnderTheLabelGzip() throws Exception {
        UnaryOperator<SystemProperties.Builder> label = each -> each.setBodyEncoding(Encoding.GZIP);
        ByteString hello = ByteString.copyFrom(RemotingSamples.compress(RemotingSamples.ZLIB, "hello".getBytes(UTF_8)));

        for (ByteString bad :
                List.of(hello.substring(0, 6), ByteString.fromHex("78bb000000010300"), ByteString.EMPTY)) {
            assertThat(probe.code("SendMessage", requests.send(bad, label))).isEqualTo(Code.MESSAGE_CORRUPTED);
        }
        assertThat(probe.code("SendMessage", requests.send(hello, label))).isEqualTo(Code.OK);
        assertThat(probe.receive(requests.receive()).get(0).getBody().toStringUtf8())
                .isEqualTo("hello");
    }

    @Test
    void manyKeysAreDeliveredAndIndexed() throws Exception {
        List<String> keys = IntStream.range(0, 40).mapToObj(i -> "k" + i).toList();
        assertThat(send(each -> each.addAllKeys(keys))).isEqualTo(Code.OK);

        Message message = probe.receive(requests.receive()).get(0);

        assertThat(message.getSystemProperties().getKeysList()).containsExactlyElementsOf(keys);
        assertThat(message.getUserPropertiesMap()).isEmpty();
        assertThat(client.admin().find(MessageQuery.byKey(requests.topic(), "k39")))
                .hasSize(1);
    }

    /** The clients write a CRC32 in three ways. */
    @Test
    void aCompressedBodyArrivesPlainWithAnUpperCaseMd5AndItsTraceContext() throws Exception {
        receive(requests.receive());
        probe.ask(
                "SendMessage",
                requests.send(
                        gzip("hello".getBytes(UTF_8)),
                        each -> each.setBodyEncoding(Encoding.GZIP).setTraceContext("00-trace")));

        Message message = probe.receive(requests.receive()).get(0);

        assertThat(message.getBody().toStringUtf8()).isEqualTo("hello");
        assertThat(message.getSystemProperties().getBodyDigest().getType()).isEqualTo(DigestType.MD5);
        assertThat(message.getSystemProperties().getBodyDigest().getChecksum())
                .isEqualTo("5D41402ABC4B2A76B9719D911017C592");
        assertThat(message.getSystemProperties().getTraceContext()).isEqualTo("00-trace");
        assertThat(message.getUserPropertiesMap()).containsEntry("traceparent", "00-trace");
    }

    /** Python hashes message groups differently from Java. */
    @Test
    void aMessageGroupGoesToItsNativePartitionWhateverTheQueueAlsoInAGrownTopic() throws Exception {
        GrpcRequests grown = new GrpcRequests(requests.topic() + "-grown", requests.group());
        client.admin().createTopic(grown.topic(), 2, TopicSettings.defaults());
        client.admin().alterTopic(grown.topic(), 4, TopicSettings.defaults());
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "customer-" + i)
                .filter(each -> KeyedPartition.of(each, 4) == 3)
                .findFirst()
                .orElseThrow();
        receive(grown.receive());
        assertThat(probe.code(
                        "SendMessage",
                        grown.send(each -> each.setMessageGroup(key).setQueueId(2))))
                .isEqualTo(Code.OK);

        assertThat(probe.receive(grown.receive()).get(0).getSystemProperties().getQueueId())
                .isEqualTo(KeyedPartition.of(key, 2));
        client.admin().deleteTopic(grown.topic()); // ends the watches
    }

    @ParameterizedTest
    @CsvSource({"1, false", "2, false", "2, true"})
    void anOlderFilterDoesNotReplaceTheNewOne(int partitions, boolean otherConnection) throws Exception {
        client.admin().alterTopic(requests.topic(), partitions, TopicSettings.defaults());
        GrpcRequests second = new GrpcRequests(requests.topic() + "-second", requests.group());
        client.admin().createTopic(second.topic(), 1, TopicSettings.defaults());
        assertThat(receive(tagged("old"))).isEqualTo(Code.MESSAGE_NOT_FOUND);
        GrpcProbe.Call open = probe.open(
                "ReceiveMessage",
                tagged("old").setLongPollingTimeout(ProtoTimes.duration(30_000)).build());
        assertThat(receive(tagged("old"))).as("a later call").isEqualTo(Code.MESSAGE_NOT_FOUND);

        try (GrpcProbe other = new GrpcProbe(node, null)) {
            other.headers.putAll(probe.headers);
            GrpcProbe changed = otherConnection ? other : probe;
            assertThat(changed.code(
                            "ReceiveMessage",
                            tagged("new")
                                    .setLongPollingTimeout(ProtoTimes.duration(100))
                                    .build()))
                    .isEqualTo(Code.MESSAGE_NOT_FOUND);
            assertThat(send(each -> each.setTag("new"))).isEqualTo(Code.OK);
            assertThat(send(each -> each.setTag("old"))).isEqualTo(Code.OK);
            open.end();
            assertThat(receive(second.receive())).isEqualTo(Code.MESSAGE_NOT_FOUND);

            assertThat(apiOf(node).image().group(requests.group()).orElseThrow().subscriptions())
                    .containsEntry(requests.topic(), "new");
            assertThat(changed.receive(tagged("new"))).hasSize(1);
        }
        client.admin().deleteTopic(requests.topic()); // ends the watches
    }

    @Test
    void aNodeInsideAnApplicationLeavesItsLoggingAlone() {
        assertThat(LIBRARY_LOG.getLevel()).isEqualTo(Level.WARNING);
    }

    /** Node.js asks for a delay of 0 after a failure. */
    @Test
    void aPushConsumersFailureWaitsForTheGroupsPolicyAndCanBecomeADeadLetter() throws Exception {
        client.admin()
                .alterGroup(
                        requests.group(), GroupSettings.unchanged().withRetry(RetryPolicy.fixed(Duration.ofHours(1))));
        String handle = sendAndReceive(requests.receive().setAutoRenew(true))
                .getSystemProperties()
                .getReceiptHandle();

        assertThat(probe.code("ChangeInvisibleDuration", requests.change(handle, 0)))
                .isEqualTo(Code.OK);
        assertThat(receive(requests.receive().setAutoRenew(true))).isEqualTo(Code.MESSAGE_NOT_FOUND);
        assertThat(probe.code("ForwardMessageToDeadLetterQueue", requests.deadLetter(handle)))
                .isEqualTo(Code.OK);
        assertThat(client.admin()
                        .deadLetters(requests.group(), DeadLetterFilter.all(), null, 10)
                        .letters())
                .hasSize(1);
    }

    /** Rust spreads a client's calls over its connections. */
    @Test
    void aClientMayAckOnAnotherConnection() throws Exception {
        String handle = sendAndReceive(requests.receive().setAutoRenew(true))
                .getSystemProperties()
                .getReceiptHandle();
        try (GrpcProbe other = new GrpcProbe(node, null)) {
            other.headers.putAll(probe.headers);
            assertThat(other.code("AckMessage", requests.ack(handle))).isEqualTo(Code.OK);
        }
        assertThat(client.admin()
                        .groupProgress(requests.group(), requests.topic())
                        .get(0)
                        .outstanding())
                .isZero();
    }

    @Test
    void whatAPushConsumerNeverGotOrLeftBehindIsHandedBackWithoutAnAttempt() throws Exception {
        probe.headers.put("x-mq-language", "JAVA");
        ReceiveMessageRequest.Builder receive =
                requests.receive().setAutoRenew(true).setAttemptId("timed-out");
        sendAndReceive(receive);

        assertThat(probe.receive(receive).get(0).getSystemProperties().getDeliveryAttempt())
                .isOne();
        assertThat(probe.code("NotifyClientTermination", new byte[0])).isEqualTo(Code.OK);
        assertThat(client.admin().describeGroup(requests.group()).orElseThrow().members())
                .isEmpty();
        assertThat(probe.receive(requests.receive())
                        .get(0)
                        .getSystemProperties()
                        .getDeliveryAttempt())
                .isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "JAVA, true, 2",
        "GO, true, 2",
        "DOTNET, true, 2",
        "HTTP, true, 2",
        "PYTHON, true, 2",
        "CPP, true, 3",
        "RUST, true, 3",
        "JAVA, false, 3"
    })
    void onlyAPushConsumerThatWouldFillItsCacheGetsLessThanItAsksFor(String language, boolean push, int delivered)
            throws Exception {
        probe.headers.put("x-mq-language", language);
        sendThree();
        assertThat(probe.receive(requests.receive().setAutoRenew(push).setBatchSize(3)))
                .hasSize(delivered);
    }

    @Test
    void theLastSlotOfACacheIsFilledEvenIfNothingIsAcked() throws Exception {
        probe.headers.put("x-mq-language", "JAVA");
        sendThree();
        ReceiveMessageRequest.Builder push = requests.receive().setAutoRenew(true);
        probe.receive(push.setBatchSize(3));

        GrpcProbe.Call paused =
                probe.open("ReceiveMessage", push.setBatchSize(1).build());
        paused.end();
        assertThat(paused.responses).containsExactly(Statuses.ONLY_OK.toByteArray());
        assertThat(probe.receive(push)).hasSize(1);
    }

    private void sendThree() throws Exception {
        for (int i = 0; i < 3; i++) {
            assertThat(probe.code("SendMessage", requests.send(PLAIN))).isEqualTo(Code.OK);
        }
    }

    @Test
    void whatACrashedPushConsumerHadPrefetchedLosesNoAttempt() throws Exception {
        sendThree();
        try (GrpcProbe crashing = new GrpcProbe(node, null)) {
            crashing.headers.putAll(Map.of("x-mq-client-id", "crashing", "x-mq-language", "CPP"));
            assertThat(crashing.receive(requests.receive().setAutoRenew(true).setBatchSize(3)))
                    .hasSize(3);
        }
        assertThat(probe.receive(requests.receive()))
                .map(each -> each.getSystemProperties().getDeliveryAttempt())
                .containsOnly(1);
    }

    @Test
    void renewalEndsAtTheConsumeTimeout() throws Exception {
        client.admin()
                .alterGroup(requests.group(), GroupSettings.unchanged().withConsumeTimeout(Duration.ofSeconds(1)));
        sendAndReceive(requests.receive().setAutoRenew(true));

        assertThat(probe.receive(requests.receive().setAutoRenew(true))
                        .get(0)
                        .getSystemProperties()
                        .getDeliveryAttempt())
                .isEqualTo(2);
    }

    @Test
    void aConsumerGetsItsSettingsAgainWhenTheyChange() throws Exception {
        GrpcProbe.Call stream = probe.open("Telemetry", requests.settings(ClientType.PUSH_CONSUMER));
        Settings first = TelemetryCommand.parseFrom(stream.next()).getSettings();

        client.admin().alterGroup(requests.group(), GroupSettings.unchanged().withMaxAttempts(3));

        assertThat(first.getSubscription().getFifo()).isFalse();
        assertThat(first.getBackoffPolicy().getCustomizedBackoff().getNextCount())
                .isEqualTo(16);
        assertThat(TelemetryCommand.parseFrom(stream.next())
                        .getSettings()
                        .getBackoffPolicy()
                        .getMaxAttempts())
                .isEqualTo(3);
    }

    @Test
    void aNewGroupHasItsPositionsBeforeItsConsumerGetsItsSettings() throws Exception {
        TelemetryCommand.Builder settings = requests.settings(ClientType.SIMPLE_CONSUMER).toBuilder();
        settings.getSettingsBuilder()
                .setRequestTimeout(ProtoTimes.duration(60_000))
                .getSubscriptionBuilder()
                .addSubscriptionsBuilder()
                .setTopic(GrpcRequests.named(requests.topic()));
        probe.open("Telemetry", settings.build()).next();
        assertThat(send(PLAIN)).isEqualTo(Code.OK);

        try (GrpcProbe later = new GrpcProbe(node, null)) {
            assertThat(later.receive(requests.receive())).hasSize(1);
        }
    }

    /** Java's client does not finish closing while a stream is open. */
    @Test
    void aClientThatShutsDownKeepsNoStream() throws Exception {
        probe.headers.put("x-mq-language", "JAVA");
        GrpcProbe.Call before = probe.open("Telemetry", requests.settings(ClientType.PRODUCER));
        before.next();

        assertThat(probe.code("NotifyClientTermination", new byte[0])).isEqualTo(Code.OK);

        assertThat(before.end().isOk()).isTrue();
        assertThat(probe.open("Telemetry", requests.settings(ClientType.PRODUCER))
                        .end()
                        .isOk())
                .isTrue();
    }

    @Test
    void aClientThatStopsCallingExpiresAlthoughItsConnectionStands() throws Exception {
        var gateway = node.view().frontEnds().grpc().running().orElseThrow();
        GrpcProbe.Call stream = probe.open("Telemetry", requests.settings(ClientType.PRODUCER));
        stream.next();

        ClientClock.advance(gateway, 50);
        assertThat(probe.code("Heartbeat", new byte[0])).isEqualTo(Code.OK);
        ClientClock.advance(gateway, 50);
        assertThat(gateway.clients()).as("after a heartbeat").hasSize(1);
        ClientClock.advance(gateway, 41);

        assertThat(gateway.clients()).isEmpty();
        assertThat(stream.end().isOk()).isTrue();
        assertThat(gateway.counters().connections()).hasValue(1);
        assertThat(send(PLAIN)).as("it may return").isEqualTo(Code.OK);
    }

    @Test
    void aSendBeyondAQuotaGetsTooManyRequestsAndIsNotStored() throws Exception {
        client.admin().setQuota(new Quota(Quota.Kind.TOPIC, requests.topic(), 0, 1, 0, 0));
        Nodes.await("the quota", () -> !apiOf(node).image().quotas().isEmpty());

        // The first send takes hours' worth of the quota.
        assertThat(probe.code("SendMessage", requests.send(zeros(32 << 10), PLAIN)))
                .isEqualTo(Code.OK);
        assertThat(send(PLAIN)).isEqualTo(Code.TOO_MANY_REQUESTS);

        client.admin().deleteQuota(Quota.Kind.TOPIC, requests.topic());
        Nodes.await("no quota", () -> apiOf(node).image().quotas().isEmpty());
        assertThat(SendMessageResponse.parseFrom(probe.ask("SendMessage", requests.send(PLAIN)))
                        .getEntries(0)
                        .getOffset())
                .isOne();
    }

    private Code send(UnaryOperator<SystemProperties.Builder> change) throws Exception {
        return probe.code("SendMessage", requests.send(change));
    }

    private ReceiveMessageRequest.Builder tagged(String tag) {
        return requests.receive()
                .setFilterExpression(
                        FilterExpression.newBuilder().setType(FilterType.TAG).setExpression(tag));
    }

    private Code receive(ReceiveMessageRequest.Builder request) throws Exception {
        return probe.code("ReceiveMessage", request.build());
    }

    private Message sendAndReceive(ReceiveMessageRequest.Builder request) throws Exception {
        assertThat(receive(request)).isEqualTo(Code.MESSAGE_NOT_FOUND);
        assertThat(send(PLAIN)).isEqualTo(Code.OK);
        return probe.receive(request).get(0);
    }

    private static ByteString zeros(int bytes) {
        return ByteString.copyFrom(new byte[bytes]);
    }

    private static ByteString gzip(byte[] plain) throws IOException {
        ByteString.Output packed = ByteString.newOutput();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(plain);
        }
        return packed.toByteString();
    }
}
