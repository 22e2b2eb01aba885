package io.raftmq.meta.model;

import org.jspecify.annotations.Nullable;

/**
 * Whether a group may consume, which defaults it has, and what RocketMQ's tools have declared about it.
 *
 * @param broadcastDisabled applies to RocketMQ's broadcasting push consumers
 * @param toolFields JSON that only RocketMQ's tools read; empty if they have not declared the group
 * @param defaults null to follow the cluster
 * @param choseThreeDays whether a dead letter retention of 3 days was set. Otherwise that stored value stands for the cluster's default
 * @param canaryProperty the message property by which canary consumers are recognized; empty if there is none
 */
public record GroupAttributes(
        LiteBinding lite,
        boolean paused,
        boolean broadcastDisabled,
        String toolFields,
        @Nullable Release defaults,
        boolean choseThreeDays,
        String canaryProperty) {
    public static final GroupAttributes NONE = new GroupAttributes(LiteBinding.NONE, false, false, "", null, false, "");
}
