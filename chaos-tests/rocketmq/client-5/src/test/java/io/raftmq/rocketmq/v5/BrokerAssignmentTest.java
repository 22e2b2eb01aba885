package io.raftmq.rocketmq.v5;

import static io.raftmq.rocketmq.Clients.await;
import static io.raftmq.rocketmq.Clients.bodies;
import static io.raftmq.rocketmq.Clients.collect;
import static io.raftmq.rocketmq.Clients.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.rocketmq.Clients;
import io.raftmq.rocketmq.FailoverGroup;
import io.raftmq.rocketmq.TestTopic;
import java.util.ArrayList;
import java.util.List;
import org.apache.rocketmq.client.consumer.DefaultMQPushConsumer;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Consumers that leave the division of queues to the broker. */
class BrokerAssignmentTest {
    private final Clients clients = new Clients();

    @AfterEach
    void shutDown() {
        clients.close();
    }

    @Test
    void theBrokerDividesTheQueues() throws Exception {
        TestTopic topic = TestTopic.create(clients, 3);
        String group = name("assigned");
        DefaultMQPushConsumer first = clients.pushConsumer(group, topic.name(), "paid");
        DefaultMQPushConsumer second = clients.pushConsumer(group, topic.name(), "paid");
        first.setClientRebalance(false);
        second.setClientRebalance(false);
        // Alone, the first would begin to take all queues, one by one, and could repeat a message of the second's.
        first.suspend();
        second.suspend();
        List<MessageExt> ofFirst = collect(first);
        List<MessageExt> ofSecond = collect(second);
        first.resume();
        second.resume();
        await(
                "two queues and one",
                () -> topic.takenBy(first).size() * topic.takenBy(second).size() == 2);
        for (int i = 0; i < 3; i++) {
            FailoverGroup.poll(first);
            assertThat(FailoverGroup.hasFullRoute(first)).isTrue();
        }

        List<String> sent = topic.sendToAll("paid");
        await("all messages", () -> ofFirst.size() + ofSecond.size() >= 3);
        List<String> received = new ArrayList<>(bodies(ofFirst));
        received.addAll(bodies(ofSecond));
        assertThat(received).containsExactlyInAnyOrderElementsOf(sent);
    }
}
