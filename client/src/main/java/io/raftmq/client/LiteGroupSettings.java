package io.raftmq.client;

import org.jspecify.annotations.Nullable;

/**
 * How a group of RocketMQ's gRPC lite consumers reads lite topics. Null leaves a setting unchanged.
 *
 * @param bindTopic the parent topic; empty for an ordinary group
 * @param wildcard whether the group gets all lite topics, without subscribing
 * @param exclusive whether a subscription ends the other members' subscriptions to that lite topic
 * @param resetOnTakeover whether the new subscriber then starts at the first message
 * @param resetOnUnsubscribe whether unsubscribing moves the group back to the lite topic's first message
 * @param quota the maximum number of subscriptions of a member, 1 to 20,000; default 2,000
 */
public record LiteGroupSettings(
        @Nullable String bindTopic,
        @Nullable Boolean wildcard,
        @Nullable Boolean exclusive,
        @Nullable Boolean resetOnTakeover,
        @Nullable Boolean resetOnUnsubscribe,
        @Nullable Integer quota) {
    private static final LiteGroupSettings UNCHANGED = new LiteGroupSettings(null, null, null, null, null, null);

    /** Returns settings that change nothing, as a starting point for the {@code with} methods. */
    public static LiteGroupSettings unchanged() {
        return UNCHANGED;
    }

    /** Returns settings that change only the parent topic. */
    public static LiteGroupSettings boundTo(String topic) {
        return new LiteGroupSettings(topic, null, null, null, null, null);
    }

    public LiteGroupSettings withWildcard(boolean value) {
        return new LiteGroupSettings(bindTopic, value, exclusive, resetOnTakeover, resetOnUnsubscribe, quota);
    }

    public LiteGroupSettings withExclusive(boolean value) {
        return new LiteGroupSettings(bindTopic, wildcard, value, resetOnTakeover, resetOnUnsubscribe, quota);
    }

    public LiteGroupSettings withResetOnTakeover(boolean value) {
        return new LiteGroupSettings(bindTopic, wildcard, exclusive, value, resetOnUnsubscribe, quota);
    }

    public LiteGroupSettings withResetOnUnsubscribe(boolean value) {
        return new LiteGroupSettings(bindTopic, wildcard, exclusive, resetOnTakeover, value, quota);
    }

    public LiteGroupSettings withQuota(int value) {
        return new LiteGroupSettings(bindTopic, wildcard, exclusive, resetOnTakeover, resetOnUnsubscribe, value);
    }
}
