package io.raftmq.broker.gateway.common;

import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.record.FeatureLevel;

/** RocketMQ counts retries and RaftMQ attempts; each has 16 by default. */
public final class RetryLimits {
    public static final int DEFAULT = 16;

    private RetryLimits() {}

    /** A group's {@code retryMaxTimes}. As in RocketMQ, a limit that a classic consumer sends takes precedence. */
    public static int of(MetadataImage image, String group) {
        GroupSettings settings = image.settingsOf(group);
        // A pause stores the default settings, which must not cost a retry.
        boolean declared = image.featureLevel() < FeatureLevel.ATTRIBUTES
                ? image.groupSettings().containsKey(group)
                : settings.maxAttempts() != GroupSettings.DEFAULT.maxAttempts()
                        || !settings.attributes().toolFields().isEmpty();
        return declared || image.group(group).filter(known -> !known.classic()).isPresent()
                ? settings.maxAttempts() - 1
                : DEFAULT;
    }
}
