package io.raftmq.client.admin;

import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.LiteTopics;
import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.LiteSettings;
import io.raftmq.client.wire.proto.TopicInfo;
import java.util.List;
import java.util.Optional;

/** Turns a topic's lite topics on and off, and binds groups to it. Thread-safe. */
record LiteSettingsCalls(MetadataCalls metadata, TopicCalls topics, GroupCalls groups) {
    private static final int LEVEL = 5;

    void setLiteTopics(String topic, boolean enabled) {
        AlterTopicRequest.Builder request = AlterTopicRequest.newBuilder().setName(topic);
        if (enabled) {
            topics.requireUpgraded("a topic with lite topics", LEVEL, List.of(topic));
        } else if (!isLite(metadata.call(ApiKey.ALTER_TOPIC, request.build()).getTopic())) {
            return; // another message type stays
        }
        request.getChangeBuilder().setMessageType(enabled ? LiteTopics.MESSAGE_TYPE : "");
        metadata.call(ApiKey.ALTER_TOPIC, request.build());
    }

    boolean hasLiteTopics(String topic) {
        return isLite(topics.info(topic));
    }

    void alter(String group, LiteGroupSettings change) {
        topics.requireUpgraded("a group for lite topics", LEVEL, List.of());
        AlterGroupRequest.Builder request = AlterGroupRequest.newBuilder().setGroup(group);
        LiteSettings.Builder lite = request.getChangeBuilder().getLiteBuilder();
        Optional.ofNullable(change.bindTopic()).ifPresent(lite::setBindTopic);
        Optional.ofNullable(change.wildcard()).ifPresent(lite::setWildcard);
        Optional.ofNullable(change.exclusive()).ifPresent(lite::setExclusive);
        Optional.ofNullable(change.resetOnTakeover()).ifPresent(lite::setResetOnTakeover);
        Optional.ofNullable(change.resetOnUnsubscribe()).ifPresent(lite::setResetOnUnsubscribe);
        Optional.ofNullable(change.quota()).ifPresent(lite::setQuota);
        metadata.call(ApiKey.ALTER_GROUP, request.build());
    }

    Optional<LiteGroupSettings> of(String group) {
        return groups.find(group)
                .map(found -> found.getSettings().getLite())
                .filter(lite -> !lite.getBindTopic().isEmpty())
                .map(lite -> new LiteGroupSettings(
                        lite.getBindTopic(),
                        lite.getWildcard(),
                        lite.getExclusive(),
                        lite.getResetOnTakeover(),
                        lite.getResetOnUnsubscribe(),
                        lite.getQuota()));
    }

    private static boolean isLite(TopicInfo topic) {
        return topic.getSettings().getMessageType().equals(LiteTopics.MESSAGE_TYPE);
    }
}
