package io.raftmq.meta.record;

import io.raftmq.client.wire.proto.ExpiredTo;
import io.raftmq.client.wire.proto.WhenExhausted;
import io.raftmq.meta.model.GroupAttributes;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.LiteBinding;
import io.raftmq.meta.model.Release;
import io.raftmq.meta.model.RetryPolicy;
import io.raftmq.meta.proto.GroupSettingsValue;
import io.raftmq.meta.proto.LiteBindingValue;
import java.util.Map;
import java.util.TreeMap;

/** A group's settings, as values of records and state. */
public final class GroupSettingsValues {
    private GroupSettingsValues() {}

    public static GroupSettingsValue of(GroupSettings settings) {
        Release defaults = settings.attributes().defaults();
        GroupSettingsValue.Builder value = GroupSettingsValue.newBuilder()
                .setFifo(settings.fifo())
                .setPaused(settings.attributes().paused())
                .setBroadcastDisabled(settings.attributes().broadcastDisabled())
                .setToolFields(settings.attributes().toolFields())
                .setDefaultsLevel(defaults == null ? 0 : defaults.featureLevel())
                .setChoseThreeDays(settings.attributes().choseThreeDays())
                .setCanaryProperty(settings.attributes().canaryProperty())
                .setMaxAttempts(settings.maxAttempts())
                .setWhenExhausted(settings.whenExhausted().getNumber())
                .setConsumeTimeoutMs(settings.consumeTimeoutMs())
                .setDeadLetterRetentionMs(settings.deadLetterRetentionMs())
                .setExpiredTo(settings.expiredTo().getNumber());
        if (settings.retry() instanceof RetryPolicy.Ladder ladder) {
            value.addAllLadderMs(ladder.delaysMs());
        } else if (settings.retry() instanceof RetryPolicy.Exponential growing) {
            value.setInitialMs(growing.initialMs())
                    .setMultiplier(growing.multiplier())
                    .setMaxMs(growing.maxMs());
        }
        new TreeMap<>(settings.popByTopic()).forEach((topic, pop) -> {
            if (pop) {
                value.addPopTopics(topic);
            } else {
                value.addPullTopics(topic);
            }
        });
        LiteBinding lite = settings.attributes().lite();
        if (!lite.equals(LiteBinding.NONE)) {
            value.getLiteBuilder()
                    .setTopic(lite.topic())
                    .setWildcard(lite.wildcard())
                    .setExclusive(lite.exclusive())
                    .setResetOnTakeover(lite.resetOnTakeover())
                    .setResetOnUnsubscribe(lite.resetOnUnsubscribe())
                    .setQuota(lite.quota());
        }
        return value.build();
    }

    public static GroupSettings from(GroupSettingsValue value) {
        WhenExhausted whenExhausted = WhenExhausted.forNumber(value.getWhenExhausted());
        ExpiredTo expiredTo = ExpiredTo.forNumber(value.getExpiredTo());
        if (whenExhausted == null || expiredTo == null) {
            throw new UnreadableRecordException(
                    "unknown group setting " + value.getWhenExhausted() + " or " + value.getExpiredTo());
        }
        RetryPolicy retry = value.getLadderMsCount() > 0
                ? new RetryPolicy.Ladder(value.getLadderMsList())
                : new RetryPolicy.Exponential(value.getInitialMs(), value.getMultiplier(), value.getMaxMs());
        Map<String, Boolean> popByTopic = new TreeMap<>();
        value.getPopTopicsList().forEach(topic -> popByTopic.put(topic, true));
        value.getPullTopicsList().forEach(topic -> popByTopic.put(topic, false));
        return new GroupSettings(
                retry,
                value.getMaxAttempts(),
                whenExhausted,
                value.getConsumeTimeoutMs(),
                value.getDeadLetterRetentionMs(),
                expiredTo,
                value.getFifo(),
                popByTopic,
                new GroupAttributes(
                        value.hasLite() ? lite(value.getLite()) : LiteBinding.NONE,
                        value.getPaused(),
                        value.getBroadcastDisabled(),
                        value.getToolFields(),
                        value.getDefaultsLevel() == 0 ? null : Release.ofLevel(value.getDefaultsLevel()),
                        value.getChoseThreeDays(),
                        value.getCanaryProperty()));
    }

    private static LiteBinding lite(LiteBindingValue value) {
        return new LiteBinding(
                value.getTopic(),
                value.getWildcard(),
                value.getExclusive(),
                value.getResetOnTakeover(),
                value.getResetOnUnsubscribe(),
                value.getQuota());
    }
}
