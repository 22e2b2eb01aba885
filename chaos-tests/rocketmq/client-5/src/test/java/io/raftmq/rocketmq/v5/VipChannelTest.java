package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.TestTopic;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tools and consumers that send most requests to the port two below that of the route, as the dashboard does. */
class VipChannelTest {
    private final Clients clients = new Clients();
    private TestTopic topic;

    @BeforeEach
    void createTopic() throws Exception {
        assumeTrue(Broker.isRaftMq(), "these tests expect RaftMQ's node ids and division of queues");
        topic = TestTopic.create(clients, 2);
    }

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void aToolReachesEachNodeOnThatNodesOwnVipPort() throws Exception {
        DefaultMQAdminExt admin = clients.add(new DefaultMQAdminExt(Clients.TIMEOUT_MS), DefaultMQAdminExt::shutdown);
        admin.setVipChannelEnabled(true);
        admin.start();
        Set<String> nodes = new HashSet<>();
        await("all nodes are listed", () -> {
            for (var broker :
                    admin.examineBrokerClusterInfo().getBrokerAddrTable().values()) {
                for (String address : broker.getBrokerAddrs().values()) {
                    // Only the second request uses the VIP channel.
                    String node = admin.getBrokerConfig(address).getProperty("raftmqNodeId");
                    assertThat(admin.fetchBrokerRuntimeStats(address).getTable())
                            .containsEntry("raftmqNodeId", node);
                    nodes.add(node);
                }
            }
            return nodes.size() == Broker.shared().values("namesrv").size();
        });
        assertThat(admin.examineTopicStats(topic.name()).getOffsetTable()).hasSize(2);
        assertThat(admin.queryConsumeTimeSpan(topic.name(), name("group")))
                .hasSize(2)
                .filteredOn(span -> span.getMaxTimeStamp() > 0)
                .extracting(span -> span.getMessageQueue())
                .containsExactly(topic.first());
    }

    @Test
    void membersWithDifferentFiltersOnOneHostGetAllTheirMessages() throws Exception {
        String group = name("group");
        DefaultMQPushConsumer paid = member(group, "paid");
        DefaultMQPushConsumer shipped = member(group, "shipped");
        List<MessageExt> payments = Clients.collect(paid);
        List<MessageExt> shipments = Clients.collect(shipped);
        await(
                "each member has both queues",
                () -> topic.takenBy(paid).size() == 2 && topic.takenBy(shipped).size() == 2);

        List<String> sentPaid = topic.sendToAll("paid");
        List<String> sentShipped = topic.sendToAll("shipped");

        await("the payments", () -> bodies(payments).containsAll(sentPaid));
        await("the shipments", () -> bodies(shipments).containsAll(sentShipped));
    }

    private DefaultMQPushConsumer member(String group, String tag) throws Exception {
        DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), tag);
        consumer.setVipChannelEnabled(true);
        return consumer;
    }
}
