package io.raftmq.broker.system.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SharedCluster;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Message;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A push consumer with a connection to each node, whose only listener thread dies on its first message. */
@Tag("cluster")
class GrpcCrashesTest {
    @RegisterExtension
    static final SharedCluster cluster = new SharedCluster(3, Map.of("grpc.port", "0"));

    private final GrpcRequests requests = new GrpcRequests("orders", "billing");

    @Test
    void onlyTheMessageInTheListenerLosesAnAttempt() throws Exception {
        long uid = cluster.createTopic(requests.topic(), 1);
        cluster.awaitPreferredLeader(uid);
        try (GrpcProbe survivor = connect(1, "survivor")) {
            Nodes.await(
                    "the group's start",
                    () -> survivor.code("ReceiveMessage", requests.receive().build()) == Code.MESSAGE_NOT_FOUND);
            Nodes.awaitMetadataSpread(cluster.running());
            for (int i = 0; i < 3; i++) {
                String id = "order-" + i;
                assertThat(survivor.code(
                                "SendMessage",
                                requests.send(ByteString.copyFromUtf8(id), system -> system.setMessageId(id))))
                        .isEqualTo(Code.OK);
            }
            crash("first", false);
            crash("second", false);
            Message seen = crash("third", true);

            List<Message> returned = new ArrayList<>();
            while (returned.size() < 3) {
                returned.addAll(survivor.receive(requests.receive()));
            }
            assertThat(returned)
                    .filteredOn(each -> each.getSystemProperties().getDeliveryAttempt() > 1)
                    .map(Message::getBody)
                    .containsExactly(seen.getBody());
        }
    }

    /** Returns the message that reached the listener. */
    private Message crash(String clientId, boolean suspects) throws Exception {
        ReceiveMessageRequest.Builder receive =
                requests.receive().setAutoRenew(true).setBatchSize(1);
        try (GrpcProbe one = connect(1, clientId);
                GrpcProbe two = connect(2, clientId);
                GrpcProbe three = connect(3, clientId)) {
            Message seen = one.receive(receive).get(0);
            for (GrpcProbe other : List.of(two, three)) {
                if (suspects) {
                    other.open(
                                    "ReceiveMessage",
                                    receive.setLongPollingTimeout(ProtoTimes.duration(5_000))
                                            .build())
                            .end();
                } else {
                    other.receive(receive);
                }
            }
            return seen;
        }
    }

    private static GrpcProbe connect(int node, String clientId) {
        GrpcProbe probe = new GrpcProbe(cluster.node(node), null);
        probe.headers.putAll(Map.of("x-mq-client-id", clientId, "x-mq-language", "CPP"));
        return probe;
    }
}
