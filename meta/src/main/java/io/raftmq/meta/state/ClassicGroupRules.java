package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.ClassicMembers;
import io.raftmq.client.wire.proto.ClassicSubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.RegisterClassicGroupResponse;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.record.FeatureLevel;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Registers the groups of RocketMQ clients. The gateways keep their membership and report it here, so that the name is taken and
 * the group can be described, reset, cloned and deleted like any other. No consumer waits for this.
 */
final class ClassicGroupRules {
    private static final int MAX_CONFLICTS = 10;
    private static final int MAX_CONFLICT_CHARS = 1_024;

    private final RegisterClassicGroupResponse response;

    ClassicGroupRules(int sessionMs) {
        response = RegisterClassicGroupResponse.newBuilder()
                .setSessionMs(sessionMs)
                .build();
    }

    Decision register(RegisterClassicGroupRequest request, MetadataImage image, LeaderMemory memory, long now) {
        Bounds.check(
                image.featureLevel() >= FeatureLevel.CLASSIC_GROUPS,
                "groups of RocketMQ clients need feature level " + FeatureLevel.CLASSIC_GROUPS + "; the cluster has "
                        + image.featureLevel());
        String name = Bounds.name("group", request.getGroup(), image);
        if (request.getRetiredCount() > 0) {
            return new Decision(CanaryRules.retire(request, image), after -> response);
        }
        ClassicMembers members = checked(request.getMembers());
        ConsumerGroup known = image.groups().get(name);
        if (known != null && !known.classic() && request.hasMembers() && members.getIdsCount() == 0) {
            return Decision.unchanged(response);
        }
        if (known == null && request.hasMembers() && request.getSubscriptionsCount() == 0) {
            return Decision.unchanged(response);
        }
        LiteGroupRules.checkClassic(name, image);
        ConsumerGroup group;
        if (known == null) {
            group = created(request, image);
        } else {
            try {
                group = GroupModeRules.admit(known, members, image, memory, now);
            } catch (MetaException refusal) {
                return StandbyRules.refuse(refusal, known, filtersInUse(request, image), image, memory, now);
            }
            group = changed(group, request, image);
        }
        if (members.getIdsCount() > 0) {
            group = group.joined().asClassic(members.getBroadcast() ? GroupMode.BROADCAST : GroupMode.QUEUE_BOUND);
        }
        if (known == null || known.subscribedChars() < group.subscribedChars()) {
            GroupRules.checkRoom(group, image);
        }
        if (request.hasMembers() && image.featureLevel() >= FeatureLevel.MEMBER_SUBSCRIPTIONS) {
            group = withFiltersInUse(group, request, image, memory, now)
                    .identifying(topic -> GroupRules.seen(image, topic));
        }
        if (known == null) {
            memory.members().created(name, now);
        }
        if (request.hasMembers()) {
            memory.members().reported(name, members.getIdsList(), members.getConflictsList(), group.version(), now);
        } else if (memory.members().groups().contains(name)) {
            request.getSubscriptionsList()
                    .forEach(each -> memory.backlogGroups().committed(name, each.getTopic(), now));
        }
        return group.equals(known)
                ? Decision.unchanged(response)
                : new Decision(
                        List.of(GroupRules.subscribed(GroupRules.withFormerTopics(group, known, image))),
                        after -> response);
    }

    private static ConsumerGroup withFiltersInUse(
            ConsumerGroup known,
            RegisterClassicGroupRequest request,
            MetadataImage image,
            LeaderMemory memory,
            long now) {
        Set<TopicFilter> inUse = filtersInUse(request, image);
        boolean sameMembers = memory.members()
                .live(known.name(), now)
                .equals(Set.copyOf(request.getMembers().getIdsList()));
        SubscriptionChange change = new SubscriptionChange(known, GroupMembers.ALL_CLASSIC, inUse, memory, now);
        ConsumerGroup group = change.report(sameMembers, image);
        if (known.subscribedChars() < group.subscribedChars()) {
            GroupRules.checkRoom(group, image);
        }
        CanaryRules.remember(request.getMembers(), memory.members().use(known.name(), now));
        change.accept(group);
        return group;
    }

    private static Set<TopicFilter> filtersInUse(RegisterClassicGroupRequest request, MetadataImage image) {
        Set<TopicFilter> inUse = new LinkedHashSet<>();
        for (ClassicSubscription each : request.getMembers().getFiltersList()) {
            Bounds.filter(Bounds.name("topic", each.getTopic(), image), each.getFilter(), image);
            inUse.add(new TopicFilter(each.getTopic(), each.getFilter()));
        }
        return inUse;
    }

    private static ClassicMembers checked(ClassicMembers members) {
        Bounds.atMost("members", members.getIdsCount(), Bounds.MAX_MEMBERS_PER_GROUP);
        members.getIdsList().forEach(id -> Bounds.id("member", id));
        Bounds.atMost(
                "filters",
                members.getFiltersCount(),
                Bounds.MAX_SUBSCRIPTIONS * SubscriptionSets.MAX_FILTERS_PER_TOPIC);
        Bounds.atMost("conflicts", members.getConflictsCount(), MAX_CONFLICTS);
        members.getConflictsList()
                .forEach(text -> Bounds.atMost("characters in a conflict", text.length(), MAX_CONFLICT_CHARS));
        return members;
    }

    private static ConsumerGroup created(RegisterClassicGroupRequest request, MetadataImage image) {
        Bounds.roomForGroup(image);
        long version = image.cluster().subscriptionFloor() + 1;
        SortedMap<String, String> wanted = subscriptions(Map.of(), request, image);
        return new ConsumerGroup(
                        request.getGroup(),
                        GroupMode.QUEUE_BOUND,
                        version,
                        version,
                        0,
                        wanted,
                        new TreeMap<>(),
                        "",
                        true)
                .seeing(topic -> GroupRules.seen(image, topic));
    }

    private static ConsumerGroup changed(
            ConsumerGroup known, RegisterClassicGroupRequest request, MetadataImage image) {
        SortedMap<String, String> wanted =
                subscriptions(request.getMembers().getAllTopics() ? Map.of() : known.subscriptions(), request, image);
        return wanted.equals(known.subscriptions())
                ? known
                : known.with(0, wanted, topic -> GroupRules.seen(image, topic));
    }

    private static SortedMap<String, String> subscriptions(
            Map<String, String> kept, RegisterClassicGroupRequest request, MetadataImage image) {
        SortedMap<String, String> wanted = new TreeMap<>(kept);
        for (ClassicSubscription subscription : request.getSubscriptionsList()) {
            String topic = Bounds.name("topic", subscription.getTopic(), image);
            String filter = subscription.getFilter().isEmpty() ? "*" : subscription.getFilter();
            Bounds.filter(topic, filter, image);
            if (request.hasMembers() || !wanted.containsKey(topic)) {
                wanted.put(topic, filter);
            }
            Bounds.atMost("subscriptions", wanted.size(), Bounds.MAX_SUBSCRIPTIONS);
        }
        return wanted;
    }
}
