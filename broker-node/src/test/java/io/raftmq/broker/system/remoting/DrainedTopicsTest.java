package io.raftmq.broker.system.remoting;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicSettings;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The retry topics of departed classic groups, on a node with room for only one. */
@Tag("cluster")
class DrainedTopicsTest {
    @Test
    void aDrainedRetryTopicMakesRoomForAnother(@TempDir Path dir) throws Exception {
        Map<String, String> settings =
                Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "node.max-replicas", "1");
        String retries = "%RETRY%departed";
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir, settings));
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.clientPort());
                Producer producer = client.producer();
                ClassicMember member = new ClassicMember(node, "member", "departed", retries)) {
            client.admin().createTopic(retries, 1, TopicSettings.defaults());
            producer.send(Message.of(retries, new byte[1]));
            Nodes.await("the retry is committed and its topic deleted", () -> {
                member.ask(15, Map.of("commitOffset", "1"), "");
                return client.admin().listTopics().isEmpty();
            });
            client.admin().createTopic("%RETRY%new", 1, TopicSettings.defaults());
            assertThat(client.admin().listTopics()).containsExactly("%RETRY%new");
        }
    }
}
