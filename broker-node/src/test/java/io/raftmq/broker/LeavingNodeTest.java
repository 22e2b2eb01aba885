package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.grpc.Status;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.RestClient;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.net.Serving;
import java.io.IOException;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** How a node behind a shared address parts with its clients. The tests stop one node after the other. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class LeavingNodeTest {
    static final Map<String, String> GATEWAYS =
            Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "grpc.port", "0");

    private static final int PULL = 11;
    private static final int MAX_OFFSET = 30;
    private static final int SEND = 310;
    private static final int VERSION_4_9_8 = 409;
    private static final GrpcRequests GRPC = new GrpcRequests("orders", "shipping");

    private static TestCluster cluster;
    private static RemotingRequests requests;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir, 3, node -> {
            Map<String, String> settings = new HashMap<>(Map.of(
                    "rocketmq.shared-address", "127.0.0.1:7", "rocketmq.drain-time", "10m", "shutdown.transfer", "0s"));
            // Ports that no other socket takes while they are closed.
            GATEWAYS.keySet().forEach(port -> settings.put(port, "" + Nodes.freePort()));
            return settings;
        });
        requests = new RemotingRequests("orders", "billing", "host@one", cluster.createTopic("orders", 1));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void aSendThatWaitedThroughALongPauseIsRefusedEvenIfItsConnectionIsOpen() throws Exception {
        try (RemotingProbe client = servedBy(1)) {
            AbandonedSendsTest.whilePaused(cluster.node(1), () -> client.write(client.frame(requests.of(SEND))));

            assertThat(client.response().code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(cluster.fetchAll(requests.topicUid())).isEmpty();
        }
    }

    @Test
    @Order(2)
    void aStoppingNodeEndsLongPollsAndMakesItsClientsReconnect() throws Exception {
        Map<String, String> fields = new HashMap<>(requests.of(PULL).fields());
        fields.putAll(Map.of("topic", "%RETRY%billing", "sysFlag", "6", "suspendTimeoutMillis", "60000"));
        Command pull = Command.request(PULL, fields);
        try (RemotingProbe recent = servedBy(3);
                RemotingProbe old = servedBy(3);
                GrpcProbe grpc = new GrpcProbe(cluster.node(3), null)) {
            recent.write(recent.frame(pull));
            old.write(old.frame(new Command(PULL, false, "JAVA", VERSION_4_9_8, 0, 0, null, fields, new byte[0])));
            GrpcProbe.Call telemetry = grpc.open("Telemetry", TelemetryCommand.getDefaultInstance());
            GrpcProbe.Call receive = grpc.open(
                    "ReceiveMessage",
                    GRPC.receive()
                            .setLongPollingTimeout(ProtoTimes.duration(50_000))
                            .build());
            grpc.ask("QueryRoute", GRPC.route().build());

            CompletableFuture<Void> stopped = stopInBackground(3);

            assertThat(recent.response().code()).isEqualTo(ResponseCode.GO_AWAY);
            assertThat(old.response().code()).isEqualTo(ResponseCode.SERVICE_NOT_AVAILABLE);
            assertThat(receive.end().getCode()).isEqualTo(Status.Code.OK);
            assertThat(telemetry.end().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            stopped.get(1, TimeUnit.MINUTES);
        }
    }

    @Test
    @Order(3)
    void aNodeTakesNoClientsWhileItHasNoMajority() throws Exception {
        BrokerNode node = cluster.node(1);
        cluster.stop(3);
        try (RemotingProbe client = servedBy(1);
                GrpcProbe grpc = new GrpcProbe(node, null)) {
            GrpcProbe.Call telemetry = grpc.open("Telemetry", TelemetryCommand.getDefaultInstance());
            grpc.ask("QueryRoute", GRPC.route().build());
            try (RemotingProbe withNowhereToGo = servedBy(2)) {
                stopInBackground(2).get(1, TimeUnit.MINUTES);
                withNowhereToGo.awaitClose();
            }
            client.awaitClose();
            assertThat(telemetry.end().isOk()).isFalse();
        }
        for (String address : List.of(
                node.rocketMqAddress().orElseThrow(),
                node.rocketMq().brokerAddress(),
                node.grpcAddress().orElseThrow())) {
            Nodes.await(address + " is closed", () -> isClosed(address));
        }
        assertThat(new RestClient(node.httpPort())
                        .call(null, "POST /topics/orders/messages", "{\"body\": \"a\"}")
                        .json()
                        .toString())
                .contains("use another node");

        Serving serving = node.view().server().serving();
        Nodes.await("node 2 gets no leadership until it has started", () -> !serving.mayPeerLead(2));
        cluster.start(2);
        Nodes.await("node 2 may lead", () -> serving.mayPeerLead(2));
        cluster.awaitReady(1);
        servedBy(1).close();
        try (GrpcProbe grpc = new GrpcProbe(node, null)) {
            assertThat(grpc.code("QueryRoute", GRPC.route().build())).isEqualTo(Code.OK);
        }
    }

    @Test
    @Order(4)
    void aFencedNodeDoesNotDrainBecauseWhatItAcceptsWouldBeLost() throws Exception {
        cluster.start(3);
        Serving serving = cluster.node(1).view().server().serving();
        Nodes.await("the others could take its clients", () -> serving.mayPeerLead(3));
        Logger log = (Logger) LoggerFactory.getLogger(GracefulStop.class);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.setLevel(Level.INFO);
        log.addAppender(lines);
        try (RemotingProbe client = servedBy(1)) {
            Files.createFile(cluster.directory(1).resolve("fenced"));
            cluster.stop(1);
            client.awaitClose();
            assertThat(lines.list).isEmpty();
        } finally {
            log.detachAppender(lines);
            log.setLevel(null);
        }
    }

    private static CompletableFuture<Void> stopInBackground(int node) {
        return CompletableFuture.runAsync(() -> cluster.stop(node), task -> new Thread(task).start());
    }

    private static boolean isClosed(String address) throws IOException {
        try {
            new RemotingProbe(address, null).close();
            return false;
        } catch (SocketException refused) {
            return true;
        }
    }

    private static RemotingProbe servedBy(int node) throws Exception {
        RemotingProbe client = new RemotingProbe(cluster.node(node).rocketMq().brokerAddress(), null);
        Nodes.await(
                "the topic has a leader",
                () -> client.ask(requests.of(MAX_OFFSET)).code() == 0);
        return client;
    }
}
