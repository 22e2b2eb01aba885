package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.DeleteGroupRequest;
import io.raftmq.client.wire.proto.DeleteGroupResponse;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupResponse;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.ListGroupsResponse;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.SubscribeResponse;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.client.wire.proto.UnsubscribeRequest;
import io.raftmq.client.wire.proto.UnsubscribeResponse;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.model.AssignmentAnswers;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.GroupSettingsAnswers;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.proto.GroupDeleted;
import io.raftmq.meta.proto.GroupSubscribed;
import io.raftmq.meta.proto.MetaRecord;
import io.raftmq.meta.proto.TopicDeleted;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.meta.record.GroupValues;
import io.raftmq.store.GroupId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides about consumer groups. Members may differ in their subscriptions ({@link SubscriptionChange}), and a higher revision
 * supersedes lower ones while it has live members. Below {@link FeatureLevel#MEMBER_SUBSCRIPTIONS} a group has one set of
 * subscriptions, which only a higher revision, {@code new_version} or its only member can replace.
 */
final class GroupRules {
    private static final int LONGEST_WAIT_MS = 5_000;
    private final int sessionMs;

    GroupRules(int sessionMs) {
        this.sessionMs = sessionMs;
    }

    Decision subscribe(SubscribeRequest request, MetadataImage image, LeaderMemory memory, long now) {
        String name = Bounds.name("group", request.getGroup(), image);
        String member = Bounds.id("member", request.getMember());
        Bounds.check(request.getMode() != GroupMode.UNRECOGNIZED, "unknown consumer group mode");
        Bounds.check(request.getRevision() >= 0, "revision must not be negative");
        Bounds.atMost("released partitions", request.getReleasedCount(), Bounds.MAX_PARTITIONS_PER_TOPIC);
        CanaryRules.checkMember(request, image);
        SortedMap<String, String> wanted = subscriptions(request, image);
        LiteGroupRules.checkMember(name, request.getMode(), wanted, image);
        SortedSet<String> others = memory.members().live(name, now);
        boolean live = others.remove(member);
        if (request.getIdle()
                && !live
                && memory.members().unsureForMs(name, now) == 0
                && memory.members().use(name, now).hasSuccessor(member)) {
            return Decision.unchanged(
                    SubscribeResponse.newBuilder().setOutdated(true).build());
        }
        Bounds.atMost("members of group " + name, others.size() + 1, Bounds.MAX_MEMBERS_PER_GROUP, Limit.MEMBERS);
        Bounds.check(
                request.getMode() != GroupMode.BROADCAST || others.size() < Bounds.MAX_BROADCAST_MEMBERS,
                "broadcast group " + name + " has " + others.size()
                        + " live members, which is the limit; close one or use a second group");

        ConsumerGroup known = image.groups().get(name);
        ConsumerGroup group;
        if (known == null) {
            group = created(request, wanted, image);
            checkRoom(group, image);
        } else {
            try {
                group = GroupModeRules.admit(known, request, image, memory, now);
            } catch (MetaException refusal) {
                boolean waits = known.classic() ? request.getMayStandBy() : request.getStandby();
                if (!waits || request.getMode() == GroupMode.BROADCAST) {
                    throw refusal;
                }
                return StandbyRules.refuse(refusal, known, TopicFilter.allOf(wanted), image, memory, now);
            }
        }
        SubscriptionChange change = new SubscriptionChange(group, member, TopicFilter.allOf(wanted), memory, now);
        if (image.featureLevel() < FeatureLevel.MEMBER_SUBSCRIPTIONS || request.getNewVersion()) {
            group = replaced(group, request, wanted, image, others, memory, now);
        } else {
            checkRollback(group, request, wanted, memory, now);
            group = change.subscribe(request, wanted, image);
            if (group.isAssigned()) {
                OwnerFilterRules.check(
                        group,
                        request,
                        memory.members().current(group, now),
                        memory.members().use(name, now));
            }
        }
        if (known != null && known.subscribedChars() < group.subscribedChars()) {
            checkRoom(group, image);
        }
        if (known == null) {
            memory.members().created(name, now);
        }
        Boolean orderly = request.hasOrderly() ? request.getOrderly() : null;
        if (orderly != null) {
            checkOrderly(group, member, orderly, memory, now);
        }
        long version = group.sets().versionOf(wanted);
        memory.members().seen(name, member, version, orderly, now);
        CanaryRules.remember(request, memory.members().use(name, now));
        change.accept(group);
        OwnerFilterRules.remember(request, memory.members().use(name, now));
        Map<GroupId, Long> released =
                AssignmentRules.released(request.getReleasedList(), member, image.assignment(group));
        List<MetaRecord> records = new ArrayList<>();
        if (!group.equals(known)) {
            records.add(subscribed(withFormerTopics(group, known, image)));
        }
        AssignmentRules.step(group, image, memory, released, now).ifPresent(records::add);
        ConsumerGroup joined = group;
        return new Decision(records, after -> answer(joined, member, wanted.keySet(), version, after));
    }

    private static void checkOrderly(
            ConsumerGroup group, String member, boolean orderly, LeaderMemory memory, long now) {
        SortedSet<String> others =
                memory.members().liveWithOrderly(group.name(), group.sets().floor(), !orderly, now);
        others.remove(member);
        if (!others.isEmpty()) {
            throw new MetaException(
                    ErrorCode.SUBSCRIPTION_CONFLICT,
                    "in group " + group.name() + " member " + others.first() + " has orderly=" + !orderly
                            + ", but member "
                            + member + " has orderly=" + orderly
                            + ": configure all members alike, or give the new ones a higher revision");
        }
    }

    private static ConsumerGroup created(
            SubscribeRequest request, SortedMap<String, String> wanted, MetadataImage image) {
        Bounds.roomForGroup(image);
        long version = image.cluster().subscriptionFloor() + 1;
        SortedMap<String, TopicSeen> seen = new TreeMap<>();
        wanted.keySet().forEach(topic -> seen.put(topic, seen(image, topic)));
        return new ConsumerGroup(
                request.getGroup(), request.getMode(), version, version, request.getRevision(), wanted, seen);
    }

    /** Small subscriptions are bounded by the number of groups. */
    static void checkRoom(ConsumerGroup group, MetadataImage image) {
        long chars = group.subscribedChars();
        if (chars <= Bounds.SMALL_SUBSCRIPTIONS) {
            return;
        }
        long others = image.groups().values().stream()
                .filter(other -> !other.name().equals(group.name()))
                .mapToLong(ConsumerGroup::subscribedChars)
                .filter(each -> each > Bounds.SMALL_SUBSCRIPTIONS)
                .sum();
        Bounds.check(
                others + chars <= Bounds.MAX_SUBSCRIPTION_CHARS,
                "the subscriptions of group " + group.name() + " are too large: " + chars
                        + " characters, and other large groups already use " + others + " of "
                        + Bounds.MAX_SUBSCRIPTION_CHARS
                        + ": subscribe to fewer topics, use shorter filters, or delete unused groups");
    }

    static TopicSeen seen(MetadataImage image, String topic) {
        return TopicSeen.of(image.topic(topic).orElse(null));
    }

    /** A lower revision takes over once the higher one has no live member. */
    private static void checkRollback(
            ConsumerGroup known,
            SubscribeRequest request,
            SortedMap<String, String> wanted,
            LeaderMemory memory,
            long now) {
        if (request.getRevision() < known.revision()) {
            if (!memory.members().current(known, now).isEmpty()) {
                throw superseded(known, request, wanted, "use that revision, or stop its members to roll back");
            }
            checkSure(known, memory, now);
        }
    }

    private static MetaException superseded(
            ConsumerGroup known, SubscribeRequest request, SortedMap<String, String> wanted, String advice) {
        return new MetaException(
                ErrorCode.STALE_SUBSCRIPTION,
                "member " + request.getMember() + " subscribes to " + shown(wanted) + " with revision "
                        + request.getRevision() + ", but revision " + known.revision() + " of group " + known.name()
                        + " replaced that with " + shown(known.subscriptions()) + ": " + advice);
    }

    /** The group with only this member's subscriptions. */
    private static ConsumerGroup replaced(
            ConsumerGroup known,
            SubscribeRequest request,
            SortedMap<String, String> wanted,
            MetadataImage image,
            SortedSet<String> others,
            LeaderMemory memory,
            long now) {
        if (request.getRevision() < known.revision()) {
            throw superseded(
                    known, request, wanted, "finish the messages already received, and restart with the new revision");
        }
        boolean newer = request.getRevision() > known.revision();
        if (known.subscriptions().equals(wanted) && known.storedSets().entries().isEmpty() && !newer) {
            return known.seeing(topic -> seen(image, topic));
        }
        if (!newer && !request.getNewVersion()) {
            checkAlone(known, request.getMember(), wanted, others, memory, now);
        }
        return known.withSets(
                SubscriptionSets.of(known.version() + 1, wanted),
                request.getRevision(),
                wanted,
                topic -> seen(image, topic));
    }

    Decision unsubscribe(UnsubscribeRequest request, MetadataImage image, LeaderMemory memory, long now) {
        ConsumerGroup group = present(image, request.getGroup());
        memory.members().left(group.name(), request.getMember(), now);
        return new Decision(
                AssignmentRules.step(group, image, memory, Map.of(), now).stream()
                        .toList(),
                after -> UnsubscribeResponse.getDefaultInstance());
    }

    Decision list(MetadataImage image) {
        return Decision.unchanged(
                ListGroupsResponse.newBuilder().addAllGroups(names(image)).build());
    }

    private static SortedSet<String> names(MetadataImage image) {
        SortedSet<String> names = new TreeSet<>(image.groups().keySet());
        names.addAll(image.groupSettings().keySet());
        return names;
    }

    Decision describe(DescribeGroupRequest request, MetadataImage image, LeaderMemory memory, long now) {
        if (isOnlySet(image, request.getGroup())) {
            return Decision.unchanged(DescribeGroupResponse.newBuilder()
                    .setGroup(request.getGroup())
                    .setSettings(GroupSettingsAnswers.of(image.settingsOf(request.getGroup())))
                    .build());
        }
        ConsumerGroup group = present(image, request.getGroup());
        SubscriptionUse use = memory.members().use(group.name(), now);
        DescribeGroupResponse.Builder answer = DescribeGroupResponse.newBuilder()
                .setSettings(GroupSettingsAnswers.of(image.settingsOf(group.name())))
                .setGroup(group.name())
                .setMode(group.mode())
                .setClassic(group.classic())
                .addAllFormerTopics(group.formerTopics())
                .addAllConflicts(memory.members().conflicts(group.name()))
                .addAllConflicts(SubscriptionDifferences.describe(group, use))
                .addAllConflicts(CanaryRules.conflicts(group, image))
                .addAllCanaries(
                        image.canaryPropertyOf(group.name()).isEmpty() ? List.of() : CanaryRules.describe(group, use))
                .setSubscriptionVersion(group.version())
                .setRevision(group.revision())
                .setAssignmentVersion(image.assignment(group).version())
                .addAllPartitions(AssignmentAnswers.all(group, image))
                .addAllMembers(memory.members().live(group.name(), now));
        group.subscriptions()
                .forEach((topic, filter) -> answer.addSubscriptions(
                        Subscription.newBuilder().setTopic(topic).setFilter(filterInUse(group, topic, filter, use))));
        return Decision.unchanged(answer.build());
    }

    /** The stored filter, unless only others have live, stable members that are not superseded. */
    private static String filterInUse(ConsumerGroup group, String topic, String stored, SubscriptionUse use) {
        List<String> filters = group.sets().filtersOf(topic);
        if (filters.size() < 2) {
            return stored;
        }
        List<String> live = filters.stream()
                .filter(filter -> !use.isCanary(new TopicFilter(topic, filter)))
                .filter(filter -> (group.sets().versionOf(Map.of(topic, filter)) > 0
                                || use.isCanary(new TopicFilter(topic, stored)))
                        && !use.membersWith(new TopicFilter(topic, filter)).isEmpty())
                .toList();
        return live.isEmpty() || live.contains(stored) ? stored : live.get(0);
    }

    Decision delete(DeleteGroupRequest request, MetadataImage image, LeaderMemory memory, long now) {
        if (isOnlySet(image, request.getGroup())) {
            return deleted(request.getGroup(), image);
        }
        ConsumerGroup group = present(image, request.getGroup());
        int live = memory.members().live(group.name(), now).size();
        Bounds.check(live == 0, "group " + group.name() + " has " + live + " live members: stop them first");
        checkSure(group, memory, now);
        memory.members().forget(group.name());
        memory.handovers().forget(group.name());
        return deleted(group.name(), image);
    }

    /** The retry topic would occupy replicas for ever, and hand old retries to a new group of this name. */
    private static Decision deleted(String name, MetadataImage image) {
        List<MetaRecord> records = new ArrayList<>();
        records.add(MetaRecord.newBuilder()
                .setGroupDeleted(GroupDeleted.newBuilder().setName(name))
                .build());
        image.topic(SystemTopic.RETRY.of(name))
                .filter(retries -> image.featureLevel() >= FeatureLevel.RETRY_TOPIC_DELETION)
                .filter(retries -> image.groups().values().stream()
                        .noneMatch(other -> !other.name().equals(name)
                                && other.subscriptions().containsKey(retries.name())))
                .ifPresent(retries -> records.add(MetaRecord.newBuilder()
                        .setTopicDeleted(TopicDeleted.newBuilder().setUid(retries.uid()))
                        .build()));
        return new Decision(records, after -> DeleteGroupResponse.getDefaultInstance());
    }

    /** Whether all there is of a group are settings, made before its first member. */
    private static boolean isOnlySet(MetadataImage image, String name) {
        return image.group(name).isEmpty() && image.groupSettings().containsKey(name);
    }

    private static void checkAlone(
            ConsumerGroup known,
            String member,
            SortedMap<String, String> wanted,
            SortedSet<String> others,
            LeaderMemory memory,
            long now) {
        if (!others.isEmpty()) {
            String more = others.size() == 1 ? "" : " (and " + (others.size() - 1) + " more)";
            throw new MetaException(
                    ErrorCode.SUBSCRIPTION_CONFLICT,
                    "in group " + known.name() + " member " + others.first() + more + " subscribes to "
                            + shown(known.subscriptions()) + " (version " + known.version() + ", revision "
                            + known.revision() + "), but member " + member + " requests " + shown(wanted)
                            + ": use the same subscriptions in all members, or give the new subscriptions a higher revision");
        }
        checkSure(known, memory, now);
    }

    /** A leader that is new does not know yet who is there. */
    static void checkSure(ConsumerGroup group, LeaderMemory memory, long now) {
        int unsure = memory.members().unsureForMs(group.name(), now);
        if (unsure > 0) {
            throw MetaException.later(
                    ErrorCode.BUSY,
                    "the metadata leader is new and does not know yet whether group " + group.name()
                            + " has live members; retry in " + unsure + " ms",
                    Math.min(unsure, LONGEST_WAIT_MS));
        }
    }

    private static SortedMap<String, String> subscriptions(SubscribeRequest request, MetadataImage image) {
        Bounds.range("the number of subscriptions", request.getSubscriptionsCount(), 1, Bounds.MAX_SUBSCRIPTIONS);
        SortedMap<String, String> wanted = new TreeMap<>();
        for (Subscription subscription : request.getSubscriptionsList()) {
            String topic = Bounds.name("topic", subscription.getTopic(), image);
            String filter = subscription.getFilter().isEmpty() ? "*" : subscription.getFilter();
            Bounds.filter(topic, filter, image);
            Bounds.check(wanted.put(topic, filter) == null, "topic " + topic + " is subscribed to twice");
        }
        return wanted;
    }

    /** Remembers the topics that a change drops, since the group's dead letters stay in their partitions. */
    static ConsumerGroup withFormerTopics(ConsumerGroup group, @Nullable ConsumerGroup before, MetadataImage image) {
        if (before == null || image.featureLevel() < FeatureLevel.MEMBER_SUBSCRIPTIONS) {
            return group;
        }
        List<String> former = new ArrayList<>(before.formerTopics());
        former.addAll(before.subscriptions().keySet());
        former.removeIf(topic -> group.subscriptions().containsKey(topic)
                || image.topic(topic).isEmpty()
                || group.name().equals(SystemTopic.groupOf(topic)));
        return group.withFormerTopics(
                former.subList(Math.max(0, former.size() - Bounds.MAX_SUBSCRIPTIONS), former.size()));
    }

    static MetaRecord subscribed(ConsumerGroup group) {
        return MetaRecord.newBuilder()
                .setGroupSubscribed(GroupSubscribed.newBuilder().setGroup(GroupValues.of(group)))
                .build();
    }

    private SubscribeResponse answer(
            ConsumerGroup group, String member, Set<String> topics, long version, MetadataImage after) {
        return SubscribeResponse.newBuilder()
                .setVersion(version)
                .setOtherFilters(
                        group.mode() != GroupMode.BROADCAST && group.sets().differIn(topics))
                .setSessionMs(sessionMs)
                .setConsumeTimeoutMs(after.settingsOf(group.name()).consumeTimeoutMs())
                .setAssignmentVersion(after.assignment(group).version())
                .addAllPartitions(AssignmentAnswers.ownedBy(member, group, after))
                .build();
    }

    private static String shown(SortedMap<String, String> subscriptions) {
        String all = subscriptions.toString();
        return all.length() <= 500 ? all : all.substring(0, 500) + "...";
    }

    static ConsumerGroup present(MetadataImage image, String name) {
        return image.group(name)
                .orElseThrow(
                        () -> new MetaException(ErrorCode.UNKNOWN_GROUP, "no consumer group " + Bounds.quoted(name)));
    }
}
