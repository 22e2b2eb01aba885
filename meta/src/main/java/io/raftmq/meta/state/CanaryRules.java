package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.CanaryInfo;
import io.raftmq.client.wire.proto.ClassicMembers;
import io.raftmq.client.wire.proto.ClassicSubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.GroupSettings;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;

/** The canary property of a group, and which members are canaries. The nodes decide the latter, since only they compile filters. */
final class CanaryRules {
    private CanaryRules() {}

    /** The property as it is stored. */
    static String property(String asked) {
        Bounds.check(
                asked.matches("[\\p{L}\\p{N}_$.:/-]{0,128}"),
                "the canary property is " + Bounds.quoted(asked)
                        + "; it must be a property's name such as env, of at most 128 letters, digits and _$.:/-, or none");
        Bounds.check(!asked.equals("TAGS"), "the tag cannot be the canary property; use a user property such as env");
        return asked.equalsIgnoreCase("none") ? "" : asked;
    }

    static void checkSetting(String name, GroupSettings wanted, MetadataImage image) {
        if (wanted.attributes().canaryProperty().isEmpty()) {
            return;
        }
        Bounds.level("setting a canary property", FeatureLevel.CANARIES, image);
        ConsumerGroup group = image.groups().get(name);
        if (group != null && (group.isAssigned() || group.mode() == GroupMode.BROADCAST)) {
            throw new MetaException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + name + " has mode " + group.mode()
                            + "; only shared groups and classic clustering groups can have canaries");
        }
    }

    /** Under another property the canaries would be ordinary members, and skip the messages that wait for a stable one. */
    static void checkChange(String name, MetadataImage image, GroupMembers members, long now) {
        ConsumerGroup group = image.groups().get(name);
        if (group == null || image.canaryPropertyOf(name).isEmpty()) {
            return;
        }
        SubscriptionUse use = members.use(name, now);
        for (String topic : group.subscriptions().keySet()) {
            List<TopicFilter> live = group.sets().filtersOf(topic).stream()
                    .map(filter -> new TopicFilter(topic, filter))
                    .filter(each -> !use.membersWith(each).isEmpty())
                    .toList();
            Bounds.check(
                    live.isEmpty() || !live.stream().allMatch(use::isCanary),
                    "only canaries of group " + name + " read topic " + topic
                            + ", and without their property they would skip the other messages; first start a stable member, or stop them");
        }
    }

    static void checkMember(SubscribeRequest request, MetadataImage image) {
        if (request.getMode() != GroupMode.SHARED
                && !image.canaryPropertyOf(request.getGroup()).isEmpty()) {
            throw new MetaException(
                    ErrorCode.WRONG_GROUP_MODE,
                    "group " + request.getGroup() + " has a canary property, which mode " + request.getMode()
                            + " does not support: use the shared mode, or run raftmq group alter " + request.getGroup()
                            + " --canary-property none");
        }
    }

    static void remember(SubscribeRequest request, SubscriptionUse use) {
        request.getSubscriptionsList()
                .forEach(each ->
                        use.setCanary(new TopicFilter(each.getTopic(), each.getFilter()), each.getCanary(), List.of()));
    }

    static void remember(ClassicMembers members, SubscriptionUse use) {
        members.getFiltersList()
                .forEach(each -> use.setCanary(
                        new TopicFilter(each.getTopic(), each.getFilter()),
                        each.getCanariesCount() > 0,
                        each.getCanariesList()));
    }

    /** Gives the stable members what these classic canaries match. What only the canaries want is awaited as usual. */
    static List<MetaRecord> retire(RegisterClassicGroupRequest request, MetadataImage image) {
        ConsumerGroup group = image.groups().get(request.getGroup());
        if (group == null || !group.classic()) {
            return List.of();
        }
        SubscriptionSets sets = group.sets();
        for (ClassicSubscription each : request.getRetiredList()) {
            if (sets.filtersOf(each.getTopic()).contains(each.getFilter())) {
                sets = sets.retire(new TopicFilter(each.getTopic(), each.getFilter()));
            }
        }
        return sets.equals(group.sets())
                ? List.of()
                : List.of(GroupRules.subscribed(group.withSets(
                        sets, group.revision(), group.subscriptions(), topic -> GroupRules.seen(image, topic))));
    }

    /** The canaries that are live or have just left. */
    static List<CanaryInfo> describe(ConsumerGroup group, SubscriptionUse use) {
        List<CanaryInfo> canaries = new ArrayList<>();
        for (String topic : group.subscriptions().keySet()) {
            for (String filter : group.sets().filtersOf(topic)) {
                TopicFilter subscription = new TopicFilter(topic, filter);
                if (use.isCanary(subscription) && !group.sets().isRetired(topic, filter)) {
                    canaries.add(CanaryInfo.newBuilder()
                            .setTopic(topic)
                            .setFilter(filter)
                            .addAllMembers(use.canariesWith(subscription))
                            .build());
                }
            }
        }
        return canaries;
    }

    /** Classic consumers cannot be refused by the metadata, so this is only shown. */
    static List<String> conflicts(ConsumerGroup group, MetadataImage image) {
        return group.mode() == GroupMode.BROADCAST
                        && !image.canaryPropertyOf(group.name()).isEmpty()
                ? List.of("the canary property has no effect, because the members broadcast")
                : List.of();
    }
}
