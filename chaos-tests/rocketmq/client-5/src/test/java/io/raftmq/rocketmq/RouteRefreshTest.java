package io.raftmq.rocketmq;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.FailoverGroup.client;
import static io.raftmq.rocketmq.FailoverGroup.queues;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What must still work while consumers have no brokers in the route of their retry topic. */
@Execution(ExecutionMode.CONCURRENT)
class RouteRefreshTest {

    @AutoClose
    private final Clients clients = new Clients();

    @BeforeAll
    static void needsACluster() {
        assumeTrue(Broker.isRaftMq() && Broker.shared().values("namesrv").size() > 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRetryQueueFollowsTheMembers(boolean orderly) throws Exception {
        FailoverGroup group = new FailoverGroup(clients, orderly);
        DefaultMQPushConsumer second = group.join(2);
        group.settle();
        group.verifyConsumption();

        DefaultMQPushConsumer first = group.join(1);
        await(
                "one reader",
                () -> queues(first).containsKey(group.retries)
                        && !queues(second).containsKey(group.retries));
        group.settle();

        first.shutdown();
        await("the next reader", () -> queues(second).containsKey(group.retries));
        group.verifyConsumption();
    }

    /** As after a reset, or an offset that is out of range. */
    @Test
    void aDroppedRetryQueueIsTakenAgain() throws Exception {
        FailoverGroup group = new FailoverGroup(clients, false);
        DefaultMQPushConsumer member = group.join(1);
        group.settle();

        queues(member).remove(group.retries).setDropped(true);
        client(member).rebalanceImmediately();

        group.verifyConsumption();
    }

    @Test
    void theInnerProducerAndToolsReachTheRetryTopic() throws Exception {
        FailoverGroup group = new FailoverGroup(clients, true);
        DefaultMQPushConsumer member = group.join(1);
        DefaultMQAdminExt tool = clients.add(new DefaultMQAdminExt(Clients.TIMEOUT_MS), DefaultMQAdminExt::shutdown);
        tool.start();
        group.settle();

        for (int i = 0; i < 3; i++) {
            assertThat(tool.examineTopicRouteInfo(group.retries.getTopic()).getBrokerDatas())
                    .isNotEmpty();
        }
        // This is how an orderly consumer sends a dead letter, and any other a retry that the broker has refused.
        client(member)
                .getDefaultMQProducer()
                .send(Clients.message(group.retries.getTopic(), "", "again"), Clients.TIMEOUT_MS);
        await("the retry", () -> Clients.bodies(group.accepted).contains("again"));
    }
}
