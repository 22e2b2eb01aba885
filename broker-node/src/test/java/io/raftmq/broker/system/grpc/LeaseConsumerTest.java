package io.raftmq.broker.system.grpc;

import static io.raftmq.broker.NodeInternals.apiOf;
import static io.raftmq.broker.NodeInternals.servicesOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.api.Request;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Endpoints;
import io.raftmq.broker.gateway.grpc.proto.FilterExpression;
import io.raftmq.broker.gateway.grpc.proto.FilterType;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.QueryAssignmentRequest;
import io.raftmq.broker.gateway.grpc.proto.QueryAssignmentResponse;
import io.raftmq.broker.gateway.grpc.proto.QueryRouteResponse;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.grpc.session.ClientClock;
import io.raftmq.broker.web.inprocess.IdleConsumers;
import io.raftmq.broker.web.inprocess.InProcessClients;
import io.raftmq.broker.web.inprocess.Receipt;
import io.raftmq.broker.web.inprocess.UserClient;
import io.raftmq.client.Quota;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The delivery rules that gRPC and HTTP share. Node 1 has the defaults, and node 2 starts gRPC groups at the latest message. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LeaseConsumerTest {
    private static final AtomicInteger NAMES = new AtomicInteger();

    private static TestCluster cluster;
    private static RaftMqClient client;
    private static RestClient http;

    private final String topic = "topic" + NAMES.incrementAndGet();
    private final String group = "group" + NAMES.get();
    private final GrpcRequests requests = new GrpcRequests(topic, group);
    private final GrpcProbe probe = new GrpcProbe(cluster.node(1), null);

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir,
                2,
                node -> node == 1
                        ? Map.of("grpc.port", "0")
                        : Map.of("grpc.port", "0", "rocketmq.group-start", "latest"));
        awaitImages(image -> image.featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS);
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
        http = new RestClient(cluster.node(1).httpPort());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @BeforeEach
    void createTopic() throws Exception {
        create(topic);
    }

    @AfterEach
    void disconnect() {
        probe.close();
    }

    @Test
    void aNewGrpcGroupReadsAYoungTopicFromItsStart() throws Exception {
        send("'body': 'early'");
        assertThat(bodies(probe.receive(requests.receive()))).containsExactly("early");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRouteQueryFixesWhereAGroupStarts(boolean beforeSettings) throws Exception {
        send("'body': 'early'");
        create(topic + "-first");
        try (GrpcProbe first = new GrpcProbe(cluster.node(2), null);
                GrpcProbe later = new GrpcProbe(cluster.node(2), null)) {
            later.headers.putAll(first.headers);
            if (beforeSettings) {
                first.ask("QueryRoute", requests.route().build());
                first.open("Telemetry", requests.settings(ClientType.SIMPLE_CONSUMER))
                        .next();
            } else {
                first.open("Telemetry", settings(ClientType.SIMPLE_CONSUMER, topic + "-first", tag("*")))
                        .next();
                first.ask("QueryRoute", requests.route().build());
            }
            send("'body': 'late'");
            Nodes.await(
                    "the position",
                    () -> client.admin().groupProgress(group, topic).stream().anyMatch(each -> each.lag() == 1));

            assertThat(bodies(later.receive(requests.receive()))).containsExactly("late");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAddedTopicKeepsItsMessagesUntilAReceiveNamesTheFilter(boolean beforeSettings) throws Exception {
        try (GrpcProbe first = new GrpcProbe(cluster.node(1), null);
                GrpcProbe later = new GrpcProbe(cluster.node(2), null)) {
            first.headers.put("x-mq-client-id", "adding");
            later.headers.putAll(first.headers);
            if (beforeSettings) {
                first.ask("QueryRoute", requests.route().build());
                first.open("Telemetry", requests.settings(ClientType.SIMPLE_CONSUMER))
                        .next();
            } else {
                first.open("Telemetry", settings(ClientType.SIMPLE_CONSUMER, topic + "-first", tag("*")))
                        .next();
                first.ask("QueryRoute", requests.route().build());
            }
            send("'body': 'unwanted', 'tag': 'c', 'messageGroup': 'one'");
            send("'body': 'b', 'tag': 'b', 'messageGroup': 'one'");
            send("'body': 'a', 'tag': 'a'");

            assertThat(bodies(probe.receive(requests.receive().setFilterExpression(tag("a")))))
                    .containsExactly("a");
            assertThat(client.admin().groupProgress(group, topic).get(0).filtered())
                    .isZero();
            assertThat(bodies(later.receive(requests.receive().setFilterExpression(tag("b")))))
                    .containsExactly("b");
        }
    }

    @Test
    void aPushConsumersNewSettingsReplaceTheFilterThatItKeepsNaming() throws Exception {
        var stale = requests.receive().setAutoRenew(true).setFilterExpression(tag("a"));
        probe.code("ReceiveMessage", stale.build());
        probe.open("Telemetry", settings(ClientType.PUSH_CONSUMER, topic, tag("b")))
                .next();
        send("'body': 'a', 'tag': 'a'");
        send("'body': 'b', 'tag': 'b'");

        assertThat(bodies(probe.receive(stale))).containsExactly("b");
    }

    @Test
    void aResetAndARecreatedTopicReachRunningConsumers() throws Exception {
        String latest = "'topic': '" + topic + "', 'from': 'latest'";
        ok("/groups/" + group + "-http/receive", latest + ", 'wait': '0s'");
        probe.code("ReceiveMessage", requests.receive().build());
        send("'body': 'old'");
        String handle =
                probe.receive(requests.receive()).get(0).getSystemProperties().getReceiptHandle();
        ok("/groups/" + group + "/reset-offset", "'topic': '" + topic + "', 'to': 'earliest'");
        assertThat(probe.code("AckMessage", requests.ack(handle))).isEqualTo(Code.INVALID_RECEIPT_HANDLE);
        assertThat(bodies(probe.receive(requests.receive()))).containsExactly("old");

        client.admin().deleteTopic(topic);
        create(topic);
        send("'body': 'new'");

        assertThat(bodies(probe.receive(requests.receive()))).containsExactly("new");
        assertThat(receive(group + "-http", latest).text("/messages/0/body")).isEqualTo("new");
    }

    @Test
    void aPushConsumerGetsMoreOnlyOnceItHasFinishedSome() throws Exception {
        probe.code("ReceiveMessage", requests.receive().build());
        ok("/topics/" + topic + "/messages/batch", "'messages': " + Collections.nCopies(40, "{'body': 'job'}"));
        List<Message> first = probe.receive(requests.receive().setAutoRenew(true));

        assertThat(probe.code(
                        "ReceiveMessage", requests.receive().setAutoRenew(true).build()))
                .isEqualTo(Code.MESSAGE_NOT_FOUND);
        probe.ask("AckMessage", requests.ack(first.get(0).getSystemProperties().getReceiptHandle()));
        assertThat(probe.receive(requests.receive().setAutoRenew(true))).hasSizeBetween(1, 2);
    }

    @ParameterizedTest
    @CsvSource({"JAVA, 2", "PYTHON, 1"})
    void anyQueueOfAPushConsumerCoversThePartitions(String language, int queues) throws Exception {
        probe.headers.put("x-mq-language", language);
        var assigned = QueryAssignmentResponse.parseFrom(probe.ask(
                        "QueryAssignment",
                        QueryAssignmentRequest.newBuilder()
                                .setTopic(GrpcRequests.named(topic))
                                .setGroup(GrpcRequests.named(group))
                                .setEndpoints(endpoints())
                                .build()))
                .getAssignmentsList();
        assertThat(assigned)
                .map(each -> each.getMessageQueue().getBroker().getEndpoints())
                .hasSize(queues)
                .doesNotHaveDuplicates();

        send("'body': 'job'");
        var last = assigned.get(queues - 1).getMessageQueue();
        assertThat(bodies(probe.receive(requests.receive().setAutoRenew(true).setMessageQueue(last))))
                .containsExactly("job");
    }

    @Test
    void aSimpleConsumerGetsARunOfAMessageGroup() throws Exception {
        probe.code("ReceiveMessage", requests.receive().build());
        for (String body : List.of("a", "b", "c")) {
            send("'body': '" + body + "', 'messageGroup': 'one'");
        }
        assertThat(bodies(probe.receive(requests.receive()))).containsExactly("a", "b", "c");
    }

    @Test
    void anOverdueMessageKeepsItsDeliveryTime() throws Exception {
        probe.code("ReceiveMessage", requests.receive().build());
        probe.ask("SendMessage", requests.send(each -> each.setDeliveryTimestamp(ProtoTimes.timestamp(1_000))));
        assertThat(probe.receive(requests.receive())
                        .get(0)
                        .getSystemProperties()
                        .getDeliveryTimestamp())
                .isEqualTo(ProtoTimes.timestamp(1_000));
    }

    @Test
    void compressedMessagesAreHandedOutByTheirRealSize() throws Exception {
        probe.code("ReceiveMessage", requests.receive().build());
        for (int i = 0; i < 2; i++) {
            assertThat(probe.code("SendMessage", requests.send(ByteString.copyFrom(new byte[3 << 20]), each -> each)))
                    .isEqualTo(Code.OK);
        }
        for (int i = 0; i < 2; i++) {
            assertThat(probe.receive(requests.receive()))
                    .map(each -> each.getSystemProperties().getDeliveryAttempt())
                    .containsExactly(1);
        }
    }

    @Test
    void anInvalidFilterFailsWhatTheApplicationSeesAndIsReported() throws Exception {
        FilterExpression invalid =
                tag("a >").toBuilder().setType(FilterType.SQL).build();

        assertThat(probe.code("Telemetry", settings(ClientType.PUSH_CONSUMER, topic, invalid)))
                .isEqualTo(Code.ILLEGAL_FILTER_EXPRESSION);
        assertThat(reported()).contains("filter");
        assertThat(probe.code("Telemetry", settings(ClientType.SIMPLE_CONSUMER, topic, invalid)))
                .isEqualTo(Code.OK);
    }

    @Test
    void httpWorkersWithDifferentFiltersGetTheirOwnMessages() throws Exception {
        ok("/groups/" + group + "/receive", "'topic': '" + topic + "', 'filter': 'refunded', 'wait': '0s'");
        send("'body': 'paid', 'tag': 'paid'");
        send("'body': 'refunded', 'tag': 'refunded'");
        send("'body': 'refunded', 'tag': 'refunded'");
        send("'body': 'paid', 'tag': 'paid'");
        for (String tag : List.of("paid", "refunded", "paid", "refunded")) {
            assertThat(receive(group, "'topic': '" + topic + "', 'filter': '" + tag + "'")
                            .text("/messages/0/body"))
                    .isEqualTo(tag);
        }
    }

    @Test
    void twoConsumersWithOneIdAreTwoMembersAndAreReported() throws Exception {
        try (GrpcProbe twin = new GrpcProbe(cluster.node(1), null)) {
            twin.headers.putAll(probe.headers);
            probe.open("Telemetry", settings(ClientType.SIMPLE_CONSUMER, topic, tag("a")))
                    .next();
            twin.open("Telemetry", settings(ClientType.SIMPLE_CONSUMER, topic, tag("b")))
                    .next();
            send("'body': 'a', 'tag': 'a'");
            send("'body': 'b', 'tag': 'b'");
            assertThat(bodies(twin.receive(requests.receive().setFilterExpression(tag("b")))))
                    .containsExactly("b");
            ClientClock.advance(
                    cluster.node(1).view().frontEnds().grpc().running().orElseThrow(), 3);
            assertThat(reported()).contains("duplicate-client");
            twin.code("NotifyClientTermination", new byte[0]);
        }
        Nodes.await(
                "one member",
                () -> client.admin()
                                .describeGroup(group)
                                .orElseThrow()
                                .members()
                                .size()
                        == 1);
        assertThat(bodies(probe.receive(requests.receive().setFilterExpression(tag("a")))))
                .containsExactly("a");
    }

    @Test
    void whatNoWorkerComesForIsDroppedWithoutAnotherReceive() throws Exception {
        String paid = "'topic': '" + topic + "', 'filter': 'paid', 'wait': '0s'";
        ok("/groups/" + group + "/receive", paid);
        for (String tag : List.of("unwanted", "paid")) {
            send("'body': '" + tag + "', 'tag': '" + tag + "'");
        }
        RestClient.Reply got = receive(group, "'topic': '" + topic + "', 'filter': 'paid', 'max': 10");

        assertThat(got.json().path("messages").findValuesAsText("body")).containsExactly("paid");
        assertThat(ack(got.text("/messages/0/receipt"))).isEqualTo(200);
        Nodes.await(
                "no lag",
                () -> client.admin().groupProgress(group, topic).get(0).lag() == 0);
    }

    @Test
    void aConsumerThatIsNotReceivingSkipsNothing() throws Exception {
        send("'body': 'b', 'tag': 'b'");
        probe.open("Telemetry", settings(ClientType.SIMPLE_CONSUMER, topic, tag("a")))
                .next();

        assertThat(client.admin().groupProgress(group, topic).get(0).offset()).isZero();
        assertThat(bodies(probe.receive(requests.receive().setFilterExpression(tag("b")))))
                .containsExactly("b");
    }

    @Test
    void theFirstReceiveStartsTheGroupInEveryPartition() throws Exception {
        String other = topic + "-other";
        create(other);
        send("'body': 'one'");
        ok("/topics/" + other + "/messages", "'body': 'two'");

        receive(group, "'subscriptions': {'" + topic + "': '*', '" + other + "': '*'}");

        for (String each : List.of(topic, other)) {
            Nodes.await(
                    "a position in " + each,
                    () -> client.admin().groupProgress(group, each).stream()
                            .anyMatch(progress -> progress.offset() >= 0));
        }
    }

    @Test
    void anHttpWorkerWithAFilterStaysAMemberWhileItWorks() throws Exception {
        send("'body': 'job', 'tag': 'slow'");
        SimpleConsumerOptions options = SimpleConsumerOptions.builder(group)
                .subscribe(topic, "slow")
                .startFrom(StartFrom.earliest())
                .build();
        try (InProcessClients clients = new InProcessClients(servicesOf(cluster.node(1)), "127.0.0.1", 1)) {
            UserClient worker = clients.open(null, InetAddress.getLoopbackAddress(), () -> true, false);
            Receipt receipt = Receipt.of(worker.receive(options, 1, Duration.ofHours(1), Duration.ofMinutes(1))
                    .get()
                    .get(0));
            assertThat(IdleConsumers.close(clients)).isZero();
            worker.renew(group, receipt, Duration.ofHours(1)).get();
            assertThat(IdleConsumers.close(clients)).isZero();

            worker.ack(group, receipt).get();
            IdleConsumers.close(clients);
            Nodes.await(
                    "no member",
                    () -> client.admin()
                            .describeGroup(group)
                            .orElseThrow()
                            .members()
                            .isEmpty());
        }
    }

    @Test
    void aQuotaDoesNotLookLikeAnEmptyQueue() throws Exception {
        client.admin().setQuota(new Quota(Quota.Kind.TOPIC, topic, 0, 0, 0, 1));
        awaitImages(image -> !image.quotas().isEmpty());
        byte[] noise = new byte[32 << 10];
        new Random(1).nextBytes(noise);
        send("'bodyBase64': '" + Base64.getEncoder().encodeToString(noise) + "'");
        send("'body': 'waiting'");
        receive(group, "'topic': '" + topic + "'");

        assertThat(post("/groups/" + group + "/receive", "'topic': '" + topic + "', 'wait': '0s'")
                        .status())
                .isEqualTo(429);
        assertThat(probe.code("ReceiveMessage", requests.receive().build())).isEqualTo(Code.TOO_MANY_REQUESTS);

        ReceiveRequest start = ReceiveRequest.newBuilder()
                .setGroup(group + "-new")
                .setTopicUid(apiOf(cluster.node(1))
                        .image()
                        .topic(topic)
                        .orElseThrow()
                        .uid())
                .setWatch(true)
                .build();
        var node = servicesOf(cluster.node(1));
        node.callAsNode(node.loops().next(), Request.of(ApiKey.RECEIVE, start)).get();
        assertThat(client.admin().groupProgress(group + "-new", topic).get(0).offset())
                .as("the position of a group that starts meanwhile")
                .isNotNegative();
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void aReceiptSettlesOnlyItsOwnMessageAlsoUnderANewLeader() throws Exception {
        String owner = group + "-owner";
        String both = "'subscriptions': {'" + topic + "': '*', '%DLQ%" + owner + "': '*'}";
        send("'body': 'order'");
        ok("/groups/" + owner + "/receive", "'topic': '" + topic + "', 'from': 'latest', 'wait': '0s'");
        String order = receive(group, both).text("/messages/0/receipt");
        send("'body': 'poison'");
        assertThat(ack(receive(group, both).text("/messages/0/receipt"))).isEqualTo(200);
        ok(
                "/groups/" + owner + "/reject",
                "'receipt': '" + receive(owner, "'topic': '" + topic + "'").text("/messages/0/receipt") + "'");
        String letter = receive(group, both).text("/messages/0/receipt");
        ok("/groups/" + group + "/renew", "'receipt': '" + letter + "', 'lease': '1h'");
        cluster.stop(1);
        cluster.stop(2);
        cluster.startTogether(1, 2);
        cluster.awaitReady(1);
        cluster.awaitReady(2);
        http = new RestClient(cluster.node(1).httpPort());

        assertThat(order).as("the format of 0.2.0").hasSize(38);
        assertThat(ack(letter.substring(0, 38)))
                .as("a dead letter's receipt of 0.2.0")
                .isEqualTo(409);
        assertThat(ack(letter)).isEqualTo(200);
        ok("/groups/" + group + "/retry", "'receipt': '" + order + "', 'delay': '0s'");
        assertThat(receive(group, both).text("/messages/0/body")).isEqualTo("order");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void aPartitionWithoutALeaderDoesNotLookEmpty() throws Exception {
        String now = "'topic': '" + topic + "', 'wait': '0s'";
        var push = requests.receive().setAutoRenew(true).build();
        ok("/groups/" + group + "/receive", now);
        leaveRoutes();
        cluster.stop(2);
        Nodes.await("no leader", () -> cluster.node(1).view().store().stats().leading() == 0);

        GrpcProbe.Call byGrpc = probe.open("ReceiveMessage", push);
        assertThat(post("/groups/" + group + "/receive", now).status()).isIn(503, 504);
        assertThat(StatusOnly.parseFrom(byGrpc.next()).getStatus().getCode())
                .isIn(Code.HA_NOT_AVAILABLE, Code.PROXY_TIMEOUT);
        assertThat(reported()).contains("unavailable");
    }

    private void leaveRoutes() throws Exception {
        Endpoints both = endpoints();
        cluster.node(2).view().server().serving().leave();
        Nodes.await(
                "a route without node 2",
                () -> QueryRouteResponse.parseFrom(probe.ask(
                                "QueryRoute",
                                requests.route().setEndpoints(both).build()))
                        .getMessageQueuesList()
                        .stream()
                        .map(queue -> queue.getBroker().getEndpoints())
                        .distinct()
                        .toList()
                        .equals(List.of(both)));
    }

    private static Endpoints endpoints() {
        Endpoints.Builder endpoints = Endpoints.newBuilder();
        for (int node = 1; node <= 2; node++) {
            String[] address = cluster.node(node).grpcAddress().orElseThrow().split(":", 2);
            endpoints.addAddressesBuilder().setHost(address[0]).setPort(Integer.parseInt(address[1]));
        }
        return endpoints.build();
    }

    private static void create(String name) throws Exception {
        ok("/topics", "'name': '" + name + "', 'partitions': 1");
        long uid = cluster.node(1)
                .view()
                .access()
                .newest()
                .get()
                .topic(name)
                .orElseThrow()
                .uid();
        awaitImages(image -> image.topic(uid).isPresent());
        cluster.awaitPreferredLeader(uid);
    }

    private static void awaitImages(Predicate<MetadataImage> condition) throws Exception {
        Nodes.await(
                "the metadata",
                () -> condition.test(apiOf(cluster.node(1)).image())
                        && condition.test(apiOf(cluster.node(2)).image()));
    }

    private List<String> reported() {
        return cluster.node(1).view().counters().refusals().recent().stream()
                .filter(each -> each.getGroup().equals(group))
                .map(each -> each.getKind())
                .toList();
    }

    private TelemetryCommand settings(ClientType type, String subscribed, FilterExpression filter) {
        TelemetryCommand.Builder command = requests.settings(type).toBuilder();
        command.getSettingsBuilder()
                .setRequestTimeout(ProtoTimes.duration(60_000))
                .getSubscriptionBuilder()
                .addSubscriptionsBuilder()
                .setTopic(GrpcRequests.named(subscribed))
                .setExpression(filter);
        return command.build();
    }

    private static FilterExpression tag(String expression) {
        return FilterExpression.newBuilder()
                .setType(FilterType.TAG)
                .setExpression(expression)
                .build();
    }

    private static List<String> bodies(List<Message> messages) {
        return messages.stream().map(each -> each.getBody().toStringUtf8()).toList();
    }

    private void send(String fields) throws Exception {
        ok("/topics/" + topic + "/messages", fields);
    }

    private static RestClient.Reply receive(String as, String fields) throws Exception {
        return ok("/groups/" + as + "/receive", fields + ", 'wait': '1m', 'lease': '1h'");
    }

    private int ack(String receipt) throws Exception {
        return post("/groups/" + group + "/ack", "'receipts': ['" + receipt + "']")
                .status();
    }

    private static RestClient.Reply ok(String path, String fields) throws Exception {
        RestClient.Reply reply = post(path, fields);
        assertThat(reply.status()).as("%s: %s", path, reply).isBetween(200, 202);
        return reply;
    }

    private static RestClient.Reply post(String path, String fields) throws Exception {
        return http.call(null, "POST " + path, "{" + fields + "}");
    }
}
