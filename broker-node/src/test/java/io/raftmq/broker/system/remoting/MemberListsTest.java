package io.raftmq.broker.system.remoting;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Classic consumers divide the queues by the member list of any node, so the lists must agree. */
@Tag("cluster")
class MemberListsTest {
    private static final int HEART_BEAT = 34;
    private static final int UNREGISTER_CLIENT = 35;
    private static final int GET_CONSUMER_LIST_BY_GROUP = 38;

    private static TestCluster cluster;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        cluster = new TestCluster(dir, 3, Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0"));
        cluster.awaitPreferredLeader(cluster.createTopic("orders", 1));
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
        }
    }

    @Test
    void everyNodeListsAChangeOnceItIsAcknowledged() throws Exception {
        try (RemotingProbe first = connect(1);
                RemotingProbe second = connect(2)) {
            tell(first, HEART_BEAT, "billing", "a");
            assertAllList("billing", "a");
            for (int round = 0; round < 5; round++) {
                tell(second, HEART_BEAT, "billing", "b");
                assertAllList("billing", "a", "b");
                tell(second, UNREGISTER_CLIENT, "billing", "b");
                assertAllList("billing", "a");
            }
        }
    }

    @Test
    void everyNodeDropsADisconnectedMemberBeforeTheOthersRebalance() throws Exception {
        try (RemotingProbe first = connect(1)) {
            tell(first, HEART_BEAT, "shipping", "c");
            try (RemotingProbe second = connect(2)) {
                tell(second, HEART_BEAT, "shipping", "d");
                assertAllList("shipping", "c", "d");
            }
            Thread.sleep(20); // the least delay of a rebalance notice
            assertAllList("shipping", "c");
        }
    }

    @Test
    void aFrozenNodeDelaysAHeartbeatByASecondAndThenCatchesUp() throws Exception {
        try (RemotingProbe member = connect(1)) {
            cluster.host(3).freeze(Duration.ofSeconds(2));
            long start = System.nanoTime();
            tell(member, HEART_BEAT, "audit", "e");

            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofMillis(1_100));
            assertThat(members(2, "audit")).containsExactly("e");
            Thread.sleep(1_500);
            assertAllList("audit", "e");
        }
    }

    private static void assertAllList(String group, String... ids) throws Exception {
        for (int node = 1; node <= 3; node++) {
            assertThat(members(node, group)).as("at node %d", node).containsExactly(ids);
        }
    }

    private static List<String> members(int node, String group) throws Exception {
        try (RemotingProbe asker = connect(node)) {
            List<String> ids = new ArrayList<>();
            JsonBody.read(tell(asker, GET_CONSUMER_LIST_BY_GROUP, group, "asker"))
                    .path("consumerIdList")
                    .forEach(id -> ids.add(id.asText()));
            return ids;
        }
    }

    private static Command tell(RemotingProbe probe, int code, String group, String client) throws Exception {
        Command response = probe.ask(new RemotingRequests("orders", group, client, 1).of(code));
        assertThat(response.code()).as(response.remark()).isEqualTo(ResponseCode.SUCCESS);
        return response;
    }

    private static RemotingProbe connect(int node) throws Exception {
        return new RemotingProbe(rocketMqOf(cluster.node(node)).brokerAddress(), null);
    }
}
