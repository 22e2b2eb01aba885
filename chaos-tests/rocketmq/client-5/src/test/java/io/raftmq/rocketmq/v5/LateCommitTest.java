package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.TestTopic;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.client.consumer.store.OffsetStore;
import org.apache.rocketmq.client.consumer.store.ReadOffsetType;
import org.apache.rocketmq.client.consumer.store.RemoteBrokerOffsetStore;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.impl.factory.MQClientInstance;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LateCommitTest {
    /** Its commit equals the one from before the reset, so the node has to ask the client. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLitePullConsumerThatHasCaughtUpAfterAResetCommits(boolean vip) throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ stores whatever is committed");
        try (Clients clients = new Clients()) {
            TestTopic topic = TestTopic.create(clients, 1);
            String group = name("replay");
            DefaultLitePullConsumer consumer =
                    clients.add(new DefaultLitePullConsumer(group), DefaultLitePullConsumer::shutdown);
            consumer.subscribe(topic.name(), "*");
            consumer.setVipChannelEnabled(vip);
            consumer.start();
            MQClientInstance tool = topic.producer().getDefaultMQProducerImpl().getMqClientFactory();
            OffsetStore offsets = new RemoteBrokerOffsetStore(tool, group);
            Callable<Boolean> caughtUp = () -> {
                consumer.poll(20);
                consumer.commit(Set.of(topic.first()), true);
                return offsets.readOffset(topic.first(), ReadOffsetType.READ_FROM_STORE) >= 1;
            };
            await("the first commit", caughtUp);

            String broker = tool.findBrokerAddressInPublish(topic.first().getBrokerName());
            await("the reset, once the group is registered", () -> {
                try {
                    return !tool.getMQClientAPIImpl()
                            .invokeBrokerToResetOffset(broker, topic.name(), group, 1, true, Clients.TIMEOUT_MS)
                            .isEmpty();
                } catch (MQClientException notYet) {
                    return false;
                }
            });
            await("the repeat", () -> !consumer.poll(20).isEmpty());
            await("the second commit", caughtUp);
        }
    }

    /** As from a consumer that has reconnected and not sent a heartbeat yet. */
    @Test
    void aStaleCommitDoesNotRewindAPushGroupThatHasJustLostItsMembers() throws Exception {
        assumeTrue(Broker.isRaftMq(), "RocketMQ stores whatever is committed");
        try (Clients clients = new Clients()) {
            TestTopic topic = TestTopic.create(clients, 1);
            topic.send("paid", "one", "two");
            String group = name("late");
            MQClientInstance stranger =
                    clients.producer().getDefaultMQProducerImpl().getMqClientFactory();
            stranger.updateTopicRouteInfoFromNameServer(topic.name());
            DefaultMQPushConsumer consumer = clients.pushConsumer(group, topic.name(), "*");
            List<MessageExt> received = collect(consumer);
            await("three messages", () -> received.size() == 3);
            consumer.getOffsetStore().updateConsumeOffsetToBroker(topic.first(), 3, false);
            consumer.shutdown();
            await("no members", () -> stranger.findConsumerIdList(topic.name(), group) == null);

            OffsetStore offsets = new RemoteBrokerOffsetStore(stranger, group);
            offsets.updateConsumeOffsetToBroker(topic.first(), 1, true);
            assertThat(offsets.readOffset(topic.first(), ReadOffsetType.READ_FROM_STORE))
                    .isEqualTo(3);
        }
    }
}
