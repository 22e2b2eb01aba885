package io.raftmq.meta.state;

import io.raftmq.client.wire.Printable;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.model.UnnamedFilter;
import java.util.ArrayList;
import java.util.List;

/** Describes how the subscriptions of a group's members differ. The gateways do that for live classic members. */
final class SubscriptionDifferences {
    private static final int MAX_LINES = 10;
    private static final int MAX_FILTER_CHARS = 200;

    private SubscriptionDifferences() {}

    static List<String> describe(ConsumerGroup group, SubscriptionUse use) {
        if (group.mode() == GroupMode.BROADCAST) {
            return List.of();
        }
        return group.subscriptions().keySet().stream()
                .flatMap(topic -> ofTopic(group, topic, use).stream())
                .limit(MAX_LINES)
                .toList();
    }

    private static List<String> ofTopic(ConsumerGroup group, String topic, SubscriptionUse use) {
        boolean shared = group.mode() == GroupMode.SHARED;
        List<String> lines = new ArrayList<>();
        List<String> inUse = new ArrayList<>();
        int subscribers = 0;
        for (String filter : group.sets().filtersOf(topic)) {
            TopicFilter subscription = new TopicFilter(topic, filter);
            List<String> members = use.membersWith(subscription);
            subscribers += members.size();
            if (use.isCanary(subscription)) {
                continue;
            }
            if (members.isEmpty()) {
                lines.add(name(subscription) + " has no live member; for a while, messages that only it matches "
                        + (shared ? "are kept" : "stop their partitions") + " in case it returns");
            } else {
                inUse.add(quoted(members.get(0)) + " subscribes to "
                        + (filter.equals(UnnamedFilter.TEXT) ? "a filter that is not known yet" : quoted(filter)));
            }
        }
        if (subscribers == 0) {
            lines.clear();
        } else if (inUse.isEmpty()) {
            lines.add("topic " + topic + ": only canaries are running; the other messages wait for a stable member");
        }
        if (!group.classic() && inUse.size() > 1) {
            lines.add(
                    "topic " + topic + ": " + inUse.get(1) + ", but " + inUse.get(0)
                            + (shared
                                    ? "; each message goes to one member whose filter matches it"
                                    : "; only members with the widest filter get partitions; use the same filter in all members"));
        }
        if (!group.classic() && subscribers < use.members().size()) {
            lines.add("topic " + topic + ": " + subscribers + " of "
                    + use.members().size() + " members subscribe to it; its messages wait for those that do");
        }
        return lines;
    }

    static String name(TopicFilter subscription) {
        return "topic " + subscription.topic() + ": the filter "
                + (subscription.filter().equals(UnnamedFilter.TEXT)
                        ? "that is not known yet"
                        : quoted(subscription.filter()));
    }

    private static String quoted(String text) {
        return "'"
                + Printable.line(text.length() <= MAX_FILTER_CHARS ? text : text.substring(0, MAX_FILTER_CHARS) + "...")
                + "'";
    }
}
