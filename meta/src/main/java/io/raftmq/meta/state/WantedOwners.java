package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.Assignment.Owner;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.placement.StickyAssignment;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Divides the partitions of an assigned group's topics among the members that subscribe to them with the widest filter. */
final class WantedOwners {
    private WantedOwners() {}

    static SortedMap<GroupId, String> of(
            ConsumerGroup group, MetadataImage image, SortedSet<String> members, SubscriptionUse use) {
        Map<GroupId, Owner> owners = image.assignment(group).owners();
        SortedMap<GroupId, String> wanted = new TreeMap<>();
        bySubscribers(group, image, members, use).forEach((subscribers, partitions) -> {
            Map<GroupId, Owner> theirs = new HashMap<>(owners);
            theirs.keySet().retainAll(partitions);
            wanted.putAll(
                    group.mode() == GroupMode.EXCLUSIVE
                            ? StickyAssignment.exclusive(partitions, subscribers, theirs)
                            : StickyAssignment.spread(partitions, subscribers, theirs));
        });
        if (image.featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS
                && !use.members().containsAll(members)) {
            // A new leader knows of a silent member only that it subscribes to the topics of its partitions.
            Map<Long, Set<String>> ownersByTopic = new HashMap<>();
            owners.forEach((partition, owner) -> ownersByTopic
                    .computeIfAbsent(partition.topicUid(), uid -> new HashSet<>())
                    .add(owner.member()));
            wanted.entrySet()
                    .removeIf(each -> !use.members().contains(each.getValue())
                            && !ownersByTopic
                                    .getOrDefault(each.getKey().topicUid(), Set.of())
                                    .contains(each.getValue()));
        }
        return wanted;
    }

    private static Map<SortedSet<String>, SortedSet<GroupId>> bySubscribers(
            ConsumerGroup group, MetadataImage image, SortedSet<String> members, SubscriptionUse use) {
        Map<SortedSet<String>, SortedSet<GroupId>> partitions = new HashMap<>();
        for (String name : group.subscriptions().keySet()) {
            List<TopicFilter> filters = group.sets().filtersOf(name).stream()
                    .map(filter -> new TopicFilter(name, filter))
                    .filter(filter -> !use.isCovered(filter, members))
                    .toList();
            SortedSet<String> subscribers = new TreeSet<>(members);
            subscribers.removeIf(
                    member -> use.members().contains(member) && Collections.disjoint(use.of(member), filters));
            Set<GroupId> theirs = partitions.computeIfAbsent(subscribers, key -> new TreeSet<>());
            image.topic(name)
                    .ifPresent(topic -> IntStream.range(0, topic.partitions())
                            .mapToObj(topic::group)
                            .forEach(theirs::add));
        }
        return partitions;
    }
}
