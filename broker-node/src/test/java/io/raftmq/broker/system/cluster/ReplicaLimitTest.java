package io.raftmq.broker.system.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicSettings;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A node's replica limit, as clients and operators meet it. */
@Tag("cluster")
@Timeout(300)
class ReplicaLimitTest {
    private final int raftPort = Nodes.freePort();

    @TempDir
    Path dir;

    @Test
    void topicsBeyondTheLimitAreRefusedWithTheReason() throws Exception {
        try (BrokerNode node = start(5);
                RaftMqClient client = connect(node);
                Producer producer = client.producer()) {
            Admin admin = client.admin();
            admin.createTopic("fits", 3, TopicSettings.defaults());
            assertThatThrownBy(() -> admin.createTopic("big", 3, TopicSettings.defaults()))
                    .hasMessageContainingAll("topic big", "node 1", "limit of 5", "node.max-replicas");
            assertThatThrownBy(() -> producer.send(Message.of("automatic", new byte[1])))
                    .isInstanceOfSatisfying(
                            RaftMqException.class, e -> assertThat(e.code()).isEqualTo(FailureCode.INVALID_PLACEMENT))
                    .hasMessageContainingAll("topic automatic", "node 1", "limit of 5", "node.max-replicas");
            assertThat(admin.listTopics()).containsExactly("fits");
            Nodes.await(
                    "the limit is described",
                    () -> admin.describeCluster().nodes().get(0).maxReplicas() == 5);
        }
    }

    @Test
    void aNodeOverItsLimitStartsAndLosesNothing() throws Exception {
        List<MessageId> sent = new ArrayList<>();
        try (BrokerNode node = start(20);
                RaftMqClient client = connect(node);
                Producer producer = client.producer()) {
            client.admin().createTopic("big", 8, TopicSettings.defaults());
            client.admin().createTopic("medium", 4, TopicSettings.defaults());
            client.admin().createTopic("small", 2, TopicSettings.defaults());
            for (int i = 0; i < 40; i++) {
                sent.add(producer.send(Message.builder("big")
                                .body(new byte[1])
                                .partition(i % 8)
                                .build())
                        .messageId());
            }
        }
        try (BrokerNode node = start(8);
                RaftMqClient client = connect(node);
                Producer producer = client.producer()) {
            assertThat(get(node, "/health/ready"))
                    .startsWith("ready\nover capacity: 6 replicas")
                    .contains("limit is 8", "among them is big");
            assertThat(get(node, "/metrics"))
                    .contains(
                            "raftmq_partitions_limit 8.0",
                            "raftmq_partitions_over_limit 6.0",
                            "raftmq_partitions 8.0",
                            "raftmq_state_flushes_total");
            producer.send(Message.of("small", new byte[1]));
            producer.send(Message.of("medium", new byte[1]));

            client.admin().deleteTopic("medium");
            Nodes.await(
                    "more replicas start",
                    () -> node.view().host().replicaLimit().waiting().size() == 2);
            client.admin().deleteTopic("small");
            Nodes.await(
                    "all replicas start",
                    () -> node.view().host().replicaLimit().problem().isEmpty());
            for (MessageId id : sent) {
                assertThat(client.admin().message(id)).isPresent();
            }
        }
        try (BrokerNode node = start(2);
                RaftMqClient client = connect(node)) {
            client.admin().deleteTopic("big");
            Nodes.await(
                    "also what was not started is erased",
                    () -> node.view().store().localGroups().size() == 1
                            && node.view().host().replicaLimit().problem().isEmpty()
                            && node.view().notReadyBecause().isEmpty());
            assertThat(get(node, "/health/ready")).isEqualTo("ready\n");
        }
    }

    private BrokerNode start(int limit) throws Exception {
        BrokerNode node =
                Nodes.start(Nodes.config(1, dir, Map.of("raft.port", "" + raftPort, "node.max-replicas", "" + limit)));
        Nodes.await("ready", () -> node.view().notReadyBecause().isEmpty());
        return node;
    }

    private static RaftMqClient connect(BrokerNode node) {
        return RaftMqClient.connect("127.0.0.1:" + node.clientPort());
    }

    private static String get(BrokerNode node, String path) throws Exception {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + node.httpPort() + path).toURL().openStream()) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }
}
