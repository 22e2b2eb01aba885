package io.raftmq.broker.gateway.remoting.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.raftmq.broker.config.ChangedDefault;
import io.raftmq.broker.config.ReleaseDefaults;
import io.raftmq.broker.gateway.common.RetryLimits;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.JsonBody;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.GroupSettings;
import io.raftmq.client.wire.proto.LiteSettings;
import io.raftmq.meta.model.GroupAttributes;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Translates RocketMQ's group configuration. */
public final class GroupDeclaration {
    private static final int MAX_RETRIES = io.raftmq.meta.model.GroupSettings.MOST_ATTEMPTS - 1;

    private GroupDeclaration() {}

    /** mqadmin disables broadcasting unless it is told otherwise, which scripts for 0.2.0 did not need to do. */
    static JsonNode withDefaults(JsonNode config, ReleaseDefaults defaults) {
        return config instanceof ObjectNode fields
                        && defaults.keepsFormer(
                                ChangedDefault.BROADCAST_FLAG,
                                config.path("groupName").asText(""))
                ? fields.deepCopy().put("consumeBroadcastEnable", true)
                : config;
    }

    /** For a configuration that may have been read from the second broker name, which shows no retry queue. */
    static JsonNode withRetryQueue(JsonNode config) {
        return config instanceof ObjectNode object && fields(config).number("retryQueueNums", 1) == 0
                ? object.deepCopy().put("retryQueueNums", 1)
                : config;
    }

    /** Refuses what cannot be honoured. It stores only settings: the first consumer chooses the protocol. */
    static AlterGroupRequest read(JsonNode config, MetadataImage image) {
        String group = config.path("groupName").asText("");
        ConfigFields fields = fields(config);
        int retries = fields.number("retryMaxTimes", RetryLimits.DEFAULT);
        fields.require(retries >= 0 && retries <= MAX_RETRIES, "retryMaxTimes must be from 0 to " + MAX_RETRIES);
        fields.require(
                fields.number("retryQueueNums", 1) == 1,
                "retryQueueNums must be 1; add queues to its retry topic with raftmq topic alter --partitions");
        fields.require(
                fields.flag("notifyConsumerIdsChangedEnable", true),
                "notifyConsumerIdsChangedEnable must be true, because members are always notified");
        fields.require(fields.number("groupSysFlag", 0) == 0, "groupSysFlag must be 0");
        fields.require(
                config.path("subscriptionDataSet").isEmpty(),
                "subscriptionDataSet must be empty, because the consumers declare the subscriptions");
        LiteSettings.Builder lite = LiteSettings.newBuilder();
        fields.attributes()
                .forEach((key, value) -> fields.require(
                        LiteAttributes.read(fields, key, value, lite)
                                || (key.equals("priority.factor") && (value.isEmpty() || value.equals("100"))),
                        "the attribute " + RefusedException.quote(key + "=" + value) + " is not supported"));
        if (image.featureLevel() < FeatureLevel.ATTRIBUTES) {
            // mqadmin disables broadcasting by default, so that is refused only where it would have an effect.
            boolean broadcasts = image.group(group)
                    .filter(known -> known.classic() && known.mode() == GroupMode.BROADCAST)
                    .isPresent();
            if (!fields.flag("consumeEnable", true) || (broadcasts && !fields.flag("consumeBroadcastEnable", true))) {
                throw fields.needsUpgrade("turning off consumeEnable or consumeBroadcastEnable");
            }
        }
        GroupSettings.Builder change = settings(config, image.featureLevel()).setMaxAttempts(retries + 1);
        if (!lite.build().equals(LiteSettings.getDefaultInstance())) {
            if (image.featureLevel() < FeatureLevel.LITE) {
                throw fields.needsUpgrade("a group for lite topics", FeatureLevel.LITE);
            }
            change.setLite(lite);
        }
        if (GroupRetryPolicies.read(config).equals(GroupRetryPolicies.read(write(image, group)))) {
            change.clearRetry(); // tools are shown a rounded multiplier, which must not replace the real one
        }
        return AlterGroupRequest.newBuilder()
                .setGroup(group)
                .setChange(change)
                .setDeclare(true)
                .build();
    }

    /** What a cluster of that feature level stores, apart from the retry limit. */
    public static GroupSettings.Builder settings(JsonNode config, int featureLevel) {
        ConfigFields fields = fields(config);
        GroupSettings.Builder change = GroupSettings.newBuilder();
        GroupRetryPolicies.read(config).ifPresent(change::setRetry);
        if (featureLevel < FeatureLevel.ATTRIBUTES) {
            return change;
        }
        // RocketMQ only stores the first two, and uses the others only if reads from slaves are enabled.
        ObjectNode forTools = JsonBody.object()
                .put("consumeFromMinEnable", fields.flag("consumeFromMinEnable", true))
                .put("consumeTimeoutMinute", fields.number("consumeTimeoutMinute", 15))
                .put("brokerId", fields.number("brokerId", 0))
                .put("whichBrokerWhenConsumeSlowly", fields.number("whichBrokerWhenConsumeSlowly", 1));
        return change.setFifo(fields.flag("consumeMessageOrderly", false))
                .setPaused(!fields.flag("consumeEnable", true))
                .setBroadcastDisabled(!fields.flag("consumeBroadcastEnable", true))
                .setToolFields(forTools.toString());
    }

    private static ConfigFields fields(JsonNode config) {
        return new ConfigFields(
                "group " + RefusedException.quote(config.path("groupName").asText("")), config);
    }

    /** Tools fill in RocketMQ's defaults for the other fields. */
    static ObjectNode write(MetadataImage image, String group) {
        GroupAttributes attributes = image.settingsOf(group).attributes();
        ObjectNode config = JsonBody.object()
                .put("groupName", group)
                .put("consumeEnable", !attributes.paused())
                .put("consumeBroadcastEnable", !attributes.broadcastDisabled())
                .put("retryQueueNums", 1)
                .put("consumeMessageOrderly", image.settingsOf(group).fifo())
                .put("retryMaxTimes", RetryLimits.of(image, group));
        if (!attributes.toolFields().isEmpty()) {
            JsonBody.read(Command.request(0, Map.of())
                            .withBody(attributes.toolFields().getBytes(StandardCharsets.UTF_8)))
                    .properties()
                    .forEach(field -> config.putIfAbsent(field.getKey(), field.getValue()));
        }
        LiteAttributes.write(attributes.lite(), config);
        GroupRetryPolicies.write(image.settingsOf(group).retry(), config);
        return config;
    }
}
