package io.raftmq.meta.record;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.proto.GroupValue;
import io.raftmq.meta.proto.SubscriptionSetValue;
import io.raftmq.meta.proto.SubscriptionSetsValue;
import io.raftmq.meta.proto.SubscriptionValue;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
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
                .addAllFormerTopics(group.formerTopics())
                .setTakenOver(group.takenOver())
                .setClassic(group.classic());
        group.subscriptions().forEach((topic, filter) -> value.addSubscriptions(subscription(group, topic, filter)));
        if (!group.storedSets().equals(SubscriptionSets.NONE)) {
            value.setSets(setsValue(group.storedSets()));
        }
        return value.build();
    }

    private static SubscriptionSetsValue setsValue(SubscriptionSets sets) {
        SubscriptionSetsValue.Builder value =
                SubscriptionSetsValue.newBuilder().setVersion(sets.version()).setFloor(sets.floor());
        for (SubscriptionSets.Entry entry : sets.entries()) {
            SubscriptionSetValue.Builder set =
                    value.addEntriesBuilder().setFirstVersion(entry.first()).setLastVersion(entry.last());
            entry.filters()
                    .forEach((topic, filter) -> set.addSubscriptions(SubscriptionValue.newBuilder()
                            .setTopic(topic)
                            .setFilter(filter)
                            .setRetired(sets.isRetired(topic, filter))));
        }
        return value.build();
    }

    private static SubscriptionSets sets(SubscriptionSetsValue value) {
        List<SubscriptionSets.Entry> entries = new ArrayList<>();
        Set<TopicFilter> retired = new HashSet<>();
        for (SubscriptionSetValue set : value.getEntriesList()) {
            TreeMap<String, String> filters = new TreeMap<>();
            for (SubscriptionValue subscription : set.getSubscriptionsList()) {
                filters.put(subscription.getTopic(), subscription.getFilter());
                if (subscription.getRetired()) {
                    retired.add(new TopicFilter(subscription.getTopic(), subscription.getFilter()));
                }
            }
            entries.add(new SubscriptionSets.Entry(set.getFirstVersion(), set.getLastVersion(), filters));
        }
        return new SubscriptionSets(value.getVersion(), value.getFloor(), entries, retired);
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
                value.getClassic(),
                value.hasSets() ? sets(value.getSets()) : SubscriptionSets.NONE,
                value.getTakenOver(),
                value.getFormerTopicsList());
    }
}
