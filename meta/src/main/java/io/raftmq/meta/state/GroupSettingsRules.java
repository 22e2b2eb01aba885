package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.AlterGroupRequest;
import io.raftmq.client.wire.proto.AlterGroupResponse;
import io.raftmq.meta.model.GroupAttributes;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.GroupSettingsAnswers;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.proto.GroupConfigured;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.GroupSettingsValues;
import java.util.List;

/** Decides about the settings of consumer groups. They may be set before the group's first member comes. */
final class GroupSettingsRules {
    Decision alter(AlterGroupRequest request, MetadataImage image, LeaderMemory memory, long nowMs) {
        String name = Bounds.name("group", request.getGroup(), image);
        for (String topic :
                List.of(request.getChange().getPopTopic(), request.getChange().getPullTopic())) {
            if (!topic.isEmpty()) {
                Bounds.level("storing a request mode", FeatureLevel.POP, image);
                Bounds.name("topic", topic, image);
            }
        }
        GroupSettings now = image.storedSettingsOf(name);
        GroupSettings wanted = GroupLimits.changed(now, request.getChange(), image.featureLevel());
        AlterGroupResponse answer = AlterGroupResponse.newBuilder()
                .setSettings(GroupSettingsAnswers.of(wanted.in(image.settings())))
                .build();
        if (wanted.attributes().defaults() != null) {
            Bounds.level("choosing a group's defaults", FeatureLevel.GROUP_DEFAULTS, image);
            DefaultsRules.checkKnownToAllNodes(wanted.attributes().defaults(), image);
        }
        LiteGroupRules.checkChange(name, wanted.attributes(), image);
        if (!wanted.attributes().canaryProperty().equals(now.attributes().canaryProperty())) {
            CanaryRules.checkSetting(name, wanted, image);
            CanaryRules.checkChange(name, image, memory.members(), nowMs);
        }
        if (wanted.fifo()) {
            Bounds.level("storing a group's FIFO flag", FeatureLevel.TAKEOVER, image);
        }
        if (!wanted.attributes().equals(GroupAttributes.NONE)) {
            Bounds.level("pausing or restricting a group", FeatureLevel.ATTRIBUTES, image);
        }
        if (wanted.equals(now)
                && (!request.getDeclare() || image.groupSettings().containsKey(name))) {
            return Decision.unchanged(answer);
        }
        if (!image.groupSettings().containsKey(name)) {
            Bounds.atMost("groups with settings", image.groupSettings().size() + 1, Bounds.MAX_GROUPS);
        }
        return Decision.one(
                MetaRecord.newBuilder()
                        .setGroupConfigured(
                                GroupConfigured.newBuilder().setName(name).setSettings(GroupSettingsValues.of(wanted))),
                answer);
    }
}
