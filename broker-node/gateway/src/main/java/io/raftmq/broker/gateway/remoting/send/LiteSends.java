package io.raftmq.broker.gateway.remoting.send;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.common.Send;
import io.raftmq.broker.gateway.remoting.codec.MessageFields;
import io.raftmq.broker.gateway.remoting.codec.SentMessage;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.MessageRecord;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.List;
import java.util.Map;

/**
 * Classic sends to lite topics. As in RocketMQ, a message is put into its lite topic even before its topic is a parent. Only a received
 * message that is forwarded to another kind of topic keeps its queue and sharding key.
 */
final class LiteSends {
    private LiteSends() {}

    /** Replaces any sharding key by the lite topic. Returns whether the send goes to lite topics. */
    static boolean setMessageGroups(Topic topic, List<SentMessage> messages) {
        boolean parent = topic.config().attributes().isLite();
        boolean lite = parent;
        for (SentMessage message : messages) {
            Map<String, String> properties = message.properties();
            String name = properties.get(LiteTopics.PROPERTY);
            if (name != null && (parent || (LiteTopics.problem(name) == null && !isForwarded(topic, properties)))) {
                properties.put(MessageFields.SHARDING_KEY, name);
                lite = true;
            }
        }
        return lite;
    }

    /** Clients add these properties to what they pull or pop. */
    private static boolean isForwarded(Topic topic, Map<String, String> properties) {
        return topic.holdsFailedMessages() || properties.containsKey("MAX_OFFSET") || properties.containsKey("POP_CK");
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

    /** Moves a send to lite topics from the queue that the producer chose to theirs. */
    static Send route(Send send, boolean lite, MetadataImage image) {
        Topic topic = send.topic();
        boolean parent = topic.config().attributes().isLite();
        if (!parent) {
            requireUnbound(send, image);
        }
        if (!lite || send.messages().isEmpty()) {
            return send;
        }
        String name = send.messages().get(0).messageGroup();
        int partition = name == null ? send.partition() : KeyedPartition.of(name, topic.firstPartitions());
        Send routed = new Send(topic, partition, send.messages(), send.transaction(), send.user(), send.clientId());
        if (!parent) {
            MessageSender.checkLiteTopics(routed);
        }
        return routed;
    }
}
