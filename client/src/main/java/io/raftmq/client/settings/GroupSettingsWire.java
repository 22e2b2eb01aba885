package io.raftmq.client.settings;

import io.raftmq.client.GroupSettings;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.wire.proto.ExpiredTo;
import io.raftmq.client.wire.proto.LiteSettings;
import io.raftmq.client.wire.proto.RetryBackoff;
import io.raftmq.client.wire.proto.RetryLadder;
import io.raftmq.client.wire.proto.WhenExhausted;
import java.time.Duration;
import java.util.Optional;

/** A group's settings to the wire and back. Pure. */
public final class GroupSettingsWire {
    private static final Duration FOR_EVER = Duration.ofMillis(-1);

    private GroupSettingsWire() {}

    public static io.raftmq.client.wire.proto.GroupSettings of(GroupSettings settings) {
        io.raftmq.client.wire.proto.GroupSettings.Builder wire = io.raftmq.client.wire.proto.GroupSettings.newBuilder();
        Optional.ofNullable(settings.retry()).map(GroupSettingsWire::retry).ifPresent(wire::setRetry);
        Optional.ofNullable(settings.maxAttempts()).ifPresent(wire::setMaxAttempts);
        if (settings.whenExhausted() != null) {
            wire.setWhenExhausted(
                    settings.whenExhausted() == GroupSettings.WhenExhausted.BLOCK
                            ? WhenExhausted.EXHAUSTED_BLOCK
                            : WhenExhausted.EXHAUSTED_DEAD_LETTER);
        }
        Optional.ofNullable(settings.consumeTimeout()).map(Duration::toMillis).ifPresent(wire::setConsumeTimeoutMs);
        if (settings.deadLetterRetention() != null) {
            Duration retention = settings.deadLetterRetention();
            wire.setDeadLetterRetentionMs(retention.isNegative() ? -1 : retention.toMillis());
        }
        if (settings.expiredTo() != null) {
            wire.setExpiredTo(
                    settings.expiredTo() == GroupSettings.ExpiredTo.DEAD_LETTER
                            ? ExpiredTo.EXPIRED_DEAD_LETTER
                            : ExpiredTo.EXPIRED_NOWHERE);
        }
        Optional.ofNullable(settings.defaults()).ifPresent(wire::setDefaults);
        Optional.ofNullable(settings.paused()).ifPresent(wire::setPaused);
        return wire.build();
    }

    public static io.raftmq.client.wire.proto.GroupSettings of(LiteGroupSettings change) {
        LiteSettings.Builder lite = LiteSettings.newBuilder();
        Optional.ofNullable(change.bindTopic()).ifPresent(lite::setBindTopic);
        Optional.ofNullable(change.wildcard()).ifPresent(lite::setWildcard);
        Optional.ofNullable(change.exclusive()).ifPresent(lite::setExclusive);
        Optional.ofNullable(change.resetOnTakeover()).ifPresent(lite::setResetOnTakeover);
        Optional.ofNullable(change.resetOnUnsubscribe()).ifPresent(lite::setResetOnUnsubscribe);
        Optional.ofNullable(change.quota()).ifPresent(lite::setQuota);
        return io.raftmq.client.wire.proto.GroupSettings.newBuilder()
                .setLite(lite)
                .build();
    }

    /** Empty for a group that is not bound to a topic. */
    public static Optional<LiteGroupSettings> from(LiteSettings lite) {
        return lite.getBindTopic().isEmpty()
                ? Optional.empty()
                : Optional.of(new LiteGroupSettings(
                        lite.getBindTopic(),
                        lite.getWildcard(),
                        lite.getExclusive(),
                        lite.getResetOnTakeover(),
                        lite.getResetOnUnsubscribe(),
                        lite.getQuota()));
    }

    static io.raftmq.client.wire.proto.RetryPolicy retry(RetryPolicy policy) {
        io.raftmq.client.wire.proto.RetryPolicy.Builder wire = io.raftmq.client.wire.proto.RetryPolicy.newBuilder();
        if (policy instanceof RetryPolicy.Ladder ladder) {
            wire.setLadder(RetryLadder.newBuilder()
                    .addAllDelaysMs(
                            ladder.delays().stream().map(Duration::toMillis).toList()));
        } else if (policy instanceof RetryPolicy.Exponential growing) {
            wire.setExponential(RetryBackoff.newBuilder()
                    .setInitialMs(growing.initial().toMillis())
                    .setMultiplier(growing.multiplier())
                    .setMaxMs(growing.max().toMillis()));
        }
        return wire.build();
    }

    public static GroupSettings from(io.raftmq.client.wire.proto.GroupSettings wire) {
        return new GroupSettings(
                retry(wire.getRetry()),
                wire.getMaxAttempts(),
                wire.getWhenExhausted() == WhenExhausted.EXHAUSTED_BLOCK
                        ? GroupSettings.WhenExhausted.BLOCK
                        : GroupSettings.WhenExhausted.DEAD_LETTER,
                Duration.ofMillis(wire.getConsumeTimeoutMs()),
                wire.getDeadLetterRetentionMs() < 0 ? FOR_EVER : Duration.ofMillis(wire.getDeadLetterRetentionMs()),
                wire.getExpiredTo() == ExpiredTo.EXPIRED_DEAD_LETTER
                        ? GroupSettings.ExpiredTo.DEAD_LETTER
                        : GroupSettings.ExpiredTo.NOWHERE,
                wire.getPaused() ? Boolean.TRUE : null,
                wire.hasDefaults() ? wire.getDefaults() : null);
    }

    static RetryPolicy retry(io.raftmq.client.wire.proto.RetryPolicy wire) {
        if (wire.hasExponential()) {
            RetryBackoff growing = wire.getExponential();
            return RetryPolicy.exponential(
                    Duration.ofMillis(growing.getInitialMs()),
                    growing.getMultiplier(),
                    Duration.ofMillis(growing.getMaxMs()));
        }
        return wire.getLadder().getDelaysMsCount() == 0
                ? RetryPolicy.rocketMqLadder()
                : RetryPolicy.ladder(wire.getLadder().getDelaysMsList().stream()
                        .map(Duration::ofMillis)
                        .toList());
    }
}
