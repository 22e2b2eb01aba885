package io.raftmq.broker.filter;

import io.raftmq.client.wire.SystemTopic;
import org.jspecify.annotations.Nullable;

/** Whether a filter may be used for a topic. */
public final class SubscriptionCheck {
    private SubscriptionCheck() {}

    /** Why not; null if it may. */
    public static @Nullable String problem(String topic, String filter) {
        try {
            return FilterCache.get(filter) != Filter.ALL && SystemTopic.DLQ.matches(topic)
                    ? topic + " is a dead letter queue, which cannot be filtered: subscribe to it without a filter"
                    : null;
        } catch (BadFilterException e) {
            return "the filter of topic " + topic + ": " + e.getMessage();
        }
    }
}
