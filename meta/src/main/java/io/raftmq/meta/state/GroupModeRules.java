package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.ClassicMembers;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.record.FeatureLevel;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * Decides whether a member may join a group that has another protocol or mode. It takes the group over once that has no live members.
 * The partitions convert their progress on its first requests.
 */
final class GroupModeRules {
    private static final int STANDBY_RETRY_MS = 1_000;

    private GroupModeRules() {}

    /** The group that a native, gRPC or HTTP member joins. */
    static ConsumerGroup admit(
            ConsumerGroup known, SubscribeRequest request, MetadataImage image, LeaderMemory memory, long now) {
        ConsumerGroup joined = known.joinedIn(request.getMode());
        return !known.classic() && joined.mode() == request.getMode()
                ? joined
                : takeOver(known, request.getMode(), false, image, memory, now);
    }

    /** The group that these classic members join. A registration without members takes nothing over. */
    static ConsumerGroup admit(
            ConsumerGroup known, ClassicMembers members, MetadataImage image, LeaderMemory memory, long now) {
        if (known.classic()) {
            return known;
        }
        if (members.getIdsCount() == 0) {
            throw refusal(known, "it becomes a classic group when a classic consumer starts");
        }
        return takeOver(
                known, members.getBroadcast() ? GroupMode.BROADCAST : GroupMode.QUEUE_BOUND, true, image, memory, now);
    }

    private static ConsumerGroup takeOver(
            ConsumerGroup known, GroupMode mode, boolean classic, MetadataImage image, LeaderMemory memory, long now) {
        // Release 0.2.0 stored a declared group as a classic one without subscriptions.
        boolean used = !known.subscriptions().isEmpty();
        if (used) {
            checkConvertible(known, mode, classic, image);
        }
        checkVacant(known, mode, image, memory, now);
        if (used) {
            GroupRules.checkSure(known, memory, now);
        }
        SortedMap<String, String> subscriptions = new TreeMap<>(known.subscriptions());
        subscriptions.remove(SystemTopic.RETRY.of(known.name()));
        // Where the former members stored no position, what arrived after them cannot be told from what was there
        // before them.
        SortedMap<String, TopicSeen> seen = new TreeMap<>();
        subscriptions
                .keySet()
                .forEach(topic -> seen.put(
                        topic,
                        known.mode() == GroupMode.BROADCAST ? GroupRules.seen(image, topic) : TopicSeen.of(null)));
        return new ConsumerGroup(
                known.name(),
                mode,
                known.firstVersion(),
                known.version() + 1,
                0,
                subscriptions,
                seen,
                "",
                classic,
                used ? superseded(known) : SubscriptionSets.NONE,
                known.takenOver() || (used && known.classic() != classic),
                known.formerTopics());
    }

    /** The former members' filters are still awaited for a while, but none of their receives is served any more. */
    private static SubscriptionSets superseded(ConsumerGroup known) {
        String retries = SystemTopic.RETRY.of(known.name());
        SubscriptionSets sets = known.sets();
        for (String filter : sets.filtersOf(retries)) {
            sets = sets.remove(new TopicFilter(retries, filter));
        }
        return sets.supersede(known.version() + 1);
    }

    private static void checkConvertible(ConsumerGroup known, GroupMode mode, boolean classic, MetadataImage image) {
        boolean wasBroadcast = known.mode() == GroupMode.BROADCAST;
        boolean isBroadcast = mode == GroupMode.BROADCAST;
        // Classic broadcast consumers keep their offsets to themselves, so those are in nobody's way.
        if (wasBroadcast != isBroadcast && !(wasBroadcast ? known.classic() : classic)) {
            throw refusal(
                    known,
                    "mode " + mode
                            + " cannot continue it, because broadcast members each have their own positions. Keep the mode,"
                            + " or use a new group that starts at the earliest message");
        }
        if (image.featureLevel() < FeatureLevel.TAKEOVER) {
            throw refusal(
                    known,
                    "consumers of another kind can continue it from feature level " + FeatureLevel.TAKEOVER
                            + ". Upgrade all nodes, then run raftmq cluster alter --feature-level "
                            + FeatureLevel.TAKEOVER);
        }
    }

    private static void checkVacant(
            ConsumerGroup known, GroupMode mode, MetadataImage image, LeaderMemory memory, long now) {
        SortedSet<String> live = memory.members().live(known.name(), now);
        image.assignment(known).owners().values().forEach(owner -> live.add(owner.member()));
        if (!live.isEmpty()) {
            // A retry delay tells a push consumer to wait. Native members that differ in their modes are more likely a
            // mistake.
            throw MetaException.later(
                    ErrorCode.WRONG_GROUP_MODE,
                    kind(known) + ", and member " + live.first()
                            + " is live: stop its members, and this consumer can continue where they stopped",
                    known.classic() && mode != GroupMode.BROADCAST ? STANDBY_RETRY_MS : 0);
        }
    }

    private static MetaException refusal(ConsumerGroup known, String advice) {
        return new MetaException(ErrorCode.WRONG_GROUP_MODE, kind(known) + ": " + advice);
    }

    private static String kind(ConsumerGroup group) {
        return "group " + group.name()
                + (group.classic() ? " is used by RocketMQ's classic clients" : " has mode " + group.mode());
    }
}
