package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.LiteSettings;
import io.raftmq.meta.model.GroupAttributes;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;
import java.util.Map;

/** Checks a group's lite settings, and who may join a group that subscribes to lite topics. */
final class LiteGroupRules {
    private LiteGroupRules() {}

    static LiteBinding changed(LiteBinding now, LiteSettings change) {
        return new LiteBinding(
                change.hasBindTopic() ? change.getBindTopic() : now.topic(),
                change.hasWildcard() ? change.getWildcard() : now.wildcard(),
                change.hasExclusive() ? change.getExclusive() : now.exclusive(),
                change.hasResetOnTakeover() ? change.getResetOnTakeover() : now.resetOnTakeover(),
                change.hasResetOnUnsubscribe() ? change.getResetOnUnsubscribe() : now.resetOnUnsubscribe(),
                change.hasQuota() ? change.getQuota() : now.quota());
    }

    static void checkChange(String group, GroupAttributes wanted, MetadataImage image) {
        LiteBinding lite = wanted.lite();
        if (!lite.equals(LiteBinding.NONE)) {
            Bounds.level("a group for lite topics", FeatureLevel.LITE, image);
        }
        if (lite.isBound()) {
            Bounds.name("topic", lite.topic(), image);
            Bounds.check(wanted.canaryProperty().isEmpty(), "a group for lite topics cannot have a canary property");
        }
        Bounds.range("the lite subscription quota", lite.quota(), 1, LiteBinding.MAX_QUOTA);
        Bounds.check(
                !(lite.wildcard() && lite.exclusive()),
                "a wildcard group has no subscriptions, so it cannot be exclusive");
        Bounds.check(
                image.group(group).isEmpty() || selectsFrom(lite).equals(selectsFrom(bindingOf(group, image))),
                "group " + group
                        + " has had consumers, and its progress cannot be converted to or from that of lite subscriptions:"
                        + " use another group, or delete this one first");
    }

    /** The partitions refuse the receives of other consumers than lite ones. */
    static void checkMember(String group, GroupMode mode, Map<String, String> subscriptions, MetadataImage image) {
        LiteBinding lite = bindingOf(group, image);
        if (lite.isSelective() && (mode != GroupMode.SHARED || !subscriptions.equals(Map.of(lite.topic(), "*")))) {
            throw refusal(group, lite);
        }
    }

    static void checkClassic(String group, MetadataImage image) {
        LiteBinding lite = bindingOf(group, image);
        if (lite.isSelective()) {
            throw refusal(group, lite);
        }
    }

    private static MetaException refusal(String group, LiteBinding lite) {
        return new MetaException(
                ErrorCode.WRONG_GROUP_MODE,
                "group " + group + " takes only lite consumers of topic " + lite.topic()
                        + ", without a filter; use another group");
    }

    private static String selectsFrom(LiteBinding lite) {
        return lite.isSelective() ? lite.topic() : "";
    }

    private static LiteBinding bindingOf(String group, MetadataImage image) {
        return image.storedSettingsOf(group).attributes().lite();
    }
}
