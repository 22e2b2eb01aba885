package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.meta.model.MetadataImage;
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

    /** A parent may have been switched off, or deleted and created again by a send. Its subscribers would never get these messages. */
    private static void requireUnbound(Send send, MetadataImage image) {
        String topic = send.topic().name();
        for (MessageRecord message : send.messages()) {
            if (message.properties().containsKey(LiteTopics.PROPERTY)) {
                if (image.groupSettings().values().stream()
                        .map(group -> group.attributes().lite())
                        .anyMatch(lite -> lite.isSelective() && lite.topic().equals(topic))) {
                    throw new CallFailedException(ErrorCode.INVALID_ARGUMENT, LiteTopics.notAParent(topic));
                }
                return;
            }
        }
    }

    /** Moves a send from the queue that the producer chose to that of its lite topic. */
    static Send route(Send send, MetadataImage image) {
        Topic topic = send.topic();
        if (!topic.config().attributes().isLite()) {
            requireUnbound(send, image);
            return send;
        }
        String name = send.messages().isEmpty() ? null : send.messages().get(0).messageGroup();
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
