package io.raftmq.broker.filter;

import io.raftmq.meta.model.ConsumerGroup;

/** Finds filters among the subscriptions of a group, whatever their spelling. */
public final class SubscribedFilters {
    private SubscribedFilters() {}

    /** The subscription version with which a member receives by this filter; 0 if it has to subscribe first. */
    public static long version(ConsumerGroup group, String topic, String filter) {
        return group.subscriptions().containsKey(topic)
                        && isSame(filter, group.subscriptions().getOrDefault(topic, ""))
                ? group.version()
                : 0;
    }

    /** The group's own spelling of the filter, or the given one if the group has no such filter. */
    public static String spelling(ConsumerGroup group, String topic, String filter) {
        String known = group.subscriptions().get(topic);
        return known != null && isSame(filter, known) ? known : filter;
    }

    private static boolean isSame(String one, String other) {
        try {
            return one.equals(other) || FilterCache.get(one).equals(FilterCache.get(other));
        } catch (BadFilterException e) {
            return false;
        }
    }
}
