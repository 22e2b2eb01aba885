package io.raftmq.broker.tool.migrate;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.admin.GroupDeclaration;
import io.raftmq.broker.gateway.remoting.admin.LiteAttributes;
import io.raftmq.broker.gateway.remoting.admin.TopicDeclaration;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.meta.model.TopicConfig;
import io.raftmq.meta.record.FeatureLevel;
import java.time.Duration;
import java.util.function.Consumer;

/** Copies the attributes of RocketMQ's topics and groups. */
final class CopiedSettings {
    private CopiedSettings() {}

    /** With the settings that it has at that broker. */
    static TopicDescription createTopic(Source source, Target target, String topic, String broker, int partitions) {
        String name = TopicNames.toNative(topic);
        int limit =
                SystemTopic.groupOf(name) != null ? TopicConfig.LARGEST_MAX_MESSAGE_BYTES : Topics.MAX_MESSAGE_BYTES;
        JsonNode config = source.topicConfig(topic, broker);
        TopicDescription created = target.admin()
                .createTopic(name, partitions, TopicSettings.defaults().withMaxMessageBytes(limit));
        ofTopic(config, created, target);
        return created;
    }

    /**
     * The permission is left out, because the mirror must write. Retention is only raised, because {@code reserve.time} does not
     * shorten it in RocketMQ. A compacted topic keeps all its values.
     */
    private static void ofTopic(JsonNode config, TopicDescription created, Target target) {
        JsonNode attributes = config.path("attributes");
        TopicSettingsChange.Builder change = TopicSettingsChange.newBuilder();
        Duration retention = created.settings().retention();
        Duration reserved = Duration.ofHours(attributes.path("reserve.time").asInt(0));
        if (attributes.path("cleanup.policy").asText().equals("COMPACTION")) {
            change.setRetentionMs(TopicConfig.UNLIMITED).setRetentionBytes(TopicConfig.UNLIMITED);
        } else if (retention != null && !retention.isNegative() && reserved.compareTo(retention) > 0) {
            change.setRetentionMs(reserved.toMillis());
        }
        if (target.featureLevel() >= FeatureLevel.ATTRIBUTES) {
            String type = attributes.path("message.type").asText();
            // Only a LiteParent gets that type: it would refuse copies that keep their queues.
            boolean copied = TopicDeclaration.MESSAGE_TYPES.contains(type) && !type.equals(LiteTopics.MESSAGE_TYPE);
            change.setOrdered(config.path("order").asBoolean()).setMessageType(copied ? type : "");
        }
        target.call(
                ApiKey.ALTER_TOPIC,
                AlterTopicRequest.newBuilder()
                        .setName(created.name())
                        .setChange(change)
                        .build());
    }

    /** A group can be bound only before it is registered. */
    static void bind(String group, Source.Group source, Target target) {
        AlterGroupRequest.Builder request = AlterGroupRequest.newBuilder().setGroup(group);
        request.getChangeBuilder().setLite(LiteAttributes.ofStored(source.config()));
        target.call(ApiKey.ALTER_GROUP, request.build());
    }

    static void ofGroup(String group, Source.Group source, Target target, Consumer<String> warn) {
        int attempts =
                (int) Math.max(1, Math.min(io.raftmq.meta.model.GroupSettings.MOST_ATTEMPTS, source.retries() + 1L));
        GroupSettings.Builder change = GroupDeclaration.settings(source.config(), target.featureLevel())
                .setMaxAttempts(attempts);
        if (source.config().path("consumeEnable").asBoolean(true)) {
            change.clearPaused(); // a pause that was set here stays
        } else {
            warn.accept("group " + group + " is disabled at the source, "
                    + (change.getPaused()
                            ? "so it is paused here until you run raftmq group resume"
                            : "but pausing it here needs feature level " + FeatureLevel.ATTRIBUTES));
        }
        AlterGroupRequest.Builder request = AlterGroupRequest.newBuilder().setGroup(group);
        try {
            target.call(ApiKey.ALTER_GROUP, request.setChange(change).build());
        } catch (RaftMqException e) {
            if (e.code() != FailureCode.INVALID_ARGUMENT || !change.hasRetry()) {
                throw e;
            }
            warn.accept("the retry policy of group " + group + " is not copied: " + e.getMessage());
            target.call(
                    ApiKey.ALTER_GROUP, request.setChange(change.clearRetry()).build());
        }
    }
}
