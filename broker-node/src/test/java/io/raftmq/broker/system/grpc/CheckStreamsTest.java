package io.raftmq.broker.system.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.grpc.proto.ClientType;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.MessageType;
import io.raftmq.broker.gateway.grpc.proto.TelemetryCommand;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterConfigRequest;
import io.raftmq.client.wire.proto.ConfigChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Java's gRPC producer deadlocks if it answers transaction checks on as many streams as it has cores. */
@Tag("cluster")
class CheckStreamsTest {
    private final GrpcRequests requests = new GrpcRequests("orders", "");
    private final List<GrpcProbe> connections = new ArrayList<>();
    private final List<GrpcProbe.Call> streams = new ArrayList<>();

    @AfterEach
    void disconnect() {
        connections.forEach(GrpcProbe::close);
    }

    @Test
    void aJavaProducerIsAskedOnOneStreamAtATime(@TempDir Path dir) throws Exception {
        var settings = Map.of(
                "grpc.port",
                "0",
                "rocketmq.transaction-first-check",
                "1s",
                "rocketmq.transaction-check-interval",
                "1s");
        try (TestCluster cluster = new TestCluster(dir, 3, node -> settings)) {
            cluster.awaitPreferredLeader(cluster.createTopic("orders", 1));
            for (int node : List.of(2, 2, 3)) {
                connect(cluster.node(node));
            }
            sendHalf(1);
            sendHalf(2);
            assertThat(askedStreams())
                    .as("although that connection has never named the topic")
                    .containsExactly(0);

            connect(cluster.node(1));
            assertThat(askedStreams()).as("after another has opened").containsExactly(0);

            cluster.stop(2);
            streams.get(0).end();
            assertThat(askedStreams()).as("after its node has stopped").containsExactly(3);
        }
    }

    @Test
    void aStreamThatPredatesNamespacesIsNotAskedUnderTheFullName(@TempDir Path dir) throws Exception {
        var settings = Map.of("grpc.port", "0", "rocketmq.transaction-first-check", "1s");
        try (TestCluster cluster = new TestCluster(dir, 1, settings)) {
            cluster.awaitPreferredLeader(cluster.createTopic("prod%orders", 1));
            connect(cluster.node(1), "prod");
            AlterConfigRequest separate = AlterConfigRequest.newBuilder()
                    .addChanges(ConfigChange.newBuilder()
                            .setKey("rocketmq.namespaces")
                            .setValue("true"))
                    .build();
            assertThat(cluster.askUntilDecided(ApiKey.ALTER_CONFIG, separate).failed())
                    .isFalse();
            connect(cluster.node(1), "prod");
            sendHalf(1);

            Nodes.await("a check", () -> streams.stream().anyMatch(stream -> !stream.responses.isEmpty()));
            assertThat(streams.get(0).responses).isEmpty();
            assertThat(TelemetryCommand.parseFrom(streams.get(1).next())
                            .getRecoverOrphanedTransactionCommand()
                            .getMessage()
                            .getTopic()
                            .getName())
                    .isEqualTo("orders");
        }
    }

    private void connect(BrokerNode node) throws Exception {
        connect(node, "");
    }

    private void connect(BrokerNode node, String namespace) throws Exception {
        GrpcProbe connection = new GrpcProbe(node, null);
        connections.add(connection);
        connection.headers.putAll(
                Map.of("x-mq-client-id", "producer", "x-mq-language", "JAVA", "x-mq-namespace", namespace));
        GrpcProbe.Call stream = connection.open("Telemetry", requests.settings(ClientType.PRODUCER));
        stream.next();
        streams.add(stream);
    }

    private void sendHalf(int connection) throws Exception {
        var half = requests.send(each -> each.setMessageType(MessageType.TRANSACTION));
        assertThat(connections.get(connection).code("SendMessage", half)).isEqualTo(Code.OK);
    }

    private List<Integer> askedStreams() throws Exception {
        streams.forEach(stream -> stream.responses.clear());
        Nodes.await(
                "eight checks",
                () -> streams.stream()
                                .mapToInt(stream -> stream.responses.size())
                                .sum()
                        >= 8);
        return streams.stream()
                .filter(stream -> !stream.responses.isEmpty())
                .map(streams::indexOf)
                .toList();
    }
}
