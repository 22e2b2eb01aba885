package io.raftmq.meta.record;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.proto.GroupValue;
import io.raftmq.meta.proto.SubscriptionValue;
import java.util.TreeMap;

/** Consumer groups, as values of records and state. */
public final class GroupValues {
    private GroupValues() {}

    public static GroupValue of(ConsumerGroup group) {
        GroupValue.Builder value = GroupValue.newBuilder()
                .setName(group.name())
                .setMode(group.mode().getNumber())
                .setFirstVersion(group.firstVersion())
                .setVersion(group.version())
                .setRevision(group.revision())
                .setCopyOf(group.copyOf())
                .setClassic(group.classic());
        group.subscriptions().forEach((topic, filter) -> value.addSubscriptions(subscription(group, topic, filter)));
        return value.build();
    }

    private static SubscriptionValue subscription(ConsumerGroup group, String topic, String filter) {
        SubscriptionValue.Builder value =
                SubscriptionValue.newBuilder().setTopic(topic).setFilter(filter);
        TopicSeen seen = group.seen().get(topic);
        if (seen != null) {
            value.setSeenUid(seen.uid()).setSeenPartitions(seen.partitions());
        }
        return value.build();
    }

    public static ConsumerGroup from(GroupValue value) {
        GroupMode mode = GroupMode.forNumber(value.getMode());
        if (mode == null) {
            throw new UnreadableRecordException("unknown group mode " + value.getMode());
        }
        TreeMap<String, String> subscriptions = new TreeMap<>();
        TreeMap<String, TopicSeen> seen = new TreeMap<>();
        for (SubscriptionValue subscription : value.getSubscriptionsList()) {
            subscriptions.put(subscription.getTopic(), subscription.getFilter());
            if (subscription.hasSeenUid()) {
                seen.put(
                        subscription.getTopic(),
                        new TopicSeen(subscription.getSeenUid(), subscription.getSeenPartitions()));
            }
        }
        return new ConsumerGroup(
                value.getName(),
                mode,
                value.getFirstVersion(),
                value.getVersion(),
                value.getRevision(),
                subscriptions,
                seen,
                value.getCopyOf(),
                value.getClassic());
    }
}
