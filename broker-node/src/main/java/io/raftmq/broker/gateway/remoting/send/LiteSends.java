package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.meta.model.Topic;
import java.util.Map;

/** Classic sends to lite topics. In other topics the property has no effect, so a received message can be forwarded. */
final class LiteSends {
    private LiteSends() {}

    /** As in RocketMQ, the lite topic applies whatever the sharding key is. */
    static void setMessageGroup(Topic topic, Map<String, String> properties) {
        if (topic.config().attributes().isLite() && properties.containsKey(LiteTopics.PROPERTY)) {
            properties.put(MessageFields.SHARDING_KEY, properties.get(LiteTopics.PROPERTY));
        }
    }

    /** Moves a send from the queue that the producer chose to that of its lite topic. */
    static Send route(Send send) {
        Topic topic = send.topic();
        String name = topic.config().attributes().isLite() && !send.messages().isEmpty()
                ? send.messages().get(0).messageGroup()
                : null;
        return name == null
                ? send
                : new Send(
                        topic,
                        KeyedPartition.of(name, topic.firstPartitions()),
                        send.messages(),
                        send.transaction(),
                        send.user(),
                        send.clientId());
    }
}
