package io.raftmq.meta.state;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.client.wire.proto.SubscribeRequest;
import io.raftmq.client.wire.proto.Subscription;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetaException;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.SubscriptionSets;
import io.raftmq.meta.model.TopicFilter;
import io.raftmq.meta.model.TopicSeen;
import io.raftmq.meta.model.UnnamedFilter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * What one heartbeat does to a group's subscriptions, for members of every protocol. It adds the member's own, and ages the others.
 * A filter that nobody uses is awaited for one session, and in a shared group it is then kept, retired, until
 * {@value #KEPT_SESSIONS} sessions have passed. Only heartbeats for its topic age it, so a stopped group forgets nothing.
 */
final class SubscriptionChange {
    static final int KEPT_SESSIONS = 20;

    static final int MAX_SETS = 256;

    private final ConsumerGroup known;
    private final String member;
    private final Set<TopicFilter> wanted;
    private final LeaderMemory memory;
    private final long now;
    private final SubscriptionUse use;
    private final Set<TopicFilter> before;
    private final Set<TopicFilter> ofOthers;
    /** Whether this leader knows all live members. */
    private final boolean sure;

    private final long awaitedMs;
    private final long keptMs;
    private final SortedMap<String, String> consumed;
    private final List<TopicFilter> extended = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private SubscriptionSets sets;
    private long revision;

    SubscriptionChange(ConsumerGroup known, String member, Set<TopicFilter> wanted, LeaderMemory memory, long now) {
        this.known = known;
        this.member = member;
        this.wanted = wanted;
        this.memory = memory;
        this.now = now;
        use = memory.members().use(known.name(), now);
        before = use.of(member);
        ofOthers = use.ofOthers(member);
        sure = memory.members().unsureForMs(known.name(), now) == 0;
        awaitedMs = memory.members().sessionMs();
        keptMs = awaitedMs * KEPT_SESSIONS;
        consumed = new TreeMap<>(known.subscriptions());
        sets = known.sets();
        revision = known.revision();
    }

    /** The group with the subscriptions of a member that subscribes for itself. */
    ConsumerGroup subscribe(SubscribeRequest request, Map<String, String> filters, MetadataImage image) {
        if (request.getRevision() != revision) {
            notices.add("revision " + request.getRevision() + " replaces revision " + revision);
            revision = request.getRevision();
            sets = sets.supersede(sets.version());
            ofOthers.clear();
            consumed.clear();
        } else if (sure && ofOthers.isEmpty() && !request.getPartial() && !before.equals(wanted)) {
            consumed.clear();
        }
        Set<String> asCanary = request.getSubscriptionsList().stream()
                .filter(Subscription::getCanary)
                .map(Subscription::getTopic)
                .collect(Collectors.toSet());
        filters.forEach((topic, filter) -> {
            TopicFilter shown = new TopicFilter(topic, consumed.computeIfAbsent(topic, absent -> filter));
            if (filter.equals(UnnamedFilter.TEXT)) {
                return;
            }
            // Tools join with the shown filter, so a stable one goes before a canary's.
            boolean preferred = !asCanary.contains(topic)
                    && (use.isCanary(shown) || !sets.filtersOf(topic).contains(filter));
            if ((sure && !ofOthers.contains(shown))
                    || preferred
                    || shown.filter().equals(UnnamedFilter.TEXT)) {
                consumed.put(topic, filter);
            }
            endUnnamedFilter(topic);
        });
        if (sets.versionOf(filters) == 0) {
            sets = sets.add(filters);
        }
        return finish(revision == known.revision(), image);
    }

    private void endUnnamedFilter(String topic) {
        TopicFilter unnamed = new TopicFilter(topic, UnnamedFilter.TEXT);
        if (!sure || !ofOthers.contains(unnamed)) {
            return;
        }
        Set<String> waiting = new HashSet<>();
        use.membersWith(unnamed).forEach(each -> waiting.add(UnnamedFilter.clientOf(each)));
        waiting.remove(UnnamedFilter.clientOf(member));
        subscriptionsOf(sets, topic).stream()
                .filter(each -> !each.equals(unnamed))
                .flatMap(each -> use.membersWith(each).stream())
                .forEach(each -> waiting.remove(UnnamedFilter.clientOf(each)));
        if (waiting.isEmpty()) {
            sets = sets.remove(unnamed);
        }
    }

    /**
     * The group with the subscriptions of all its classic members.
     *
     * @param sameMembers whether they are those of the last report
     */
    ConsumerGroup report(boolean sameMembers, MetadataImage image) {
        sets = including(sets, wanted);
        return finish(sameMembers, image);
    }

    /** The sets with these subscriptions, none of them retired. */
    static SubscriptionSets including(SubscriptionSets sets, Set<TopicFilter> wanted) {
        SubscriptionSets all = sets;
        List<TopicFilter> missing = new ArrayList<>(wanted);
        missing.removeIf(each -> sets.filtersOf(each.topic()).contains(each.filter())
                && !sets.retired().contains(each));
        while (!missing.isEmpty()) {
            Map<String, String> onePerTopic = new HashMap<>();
            missing.forEach(each -> onePerTopic.put(each.topic(), each.filter()));
            missing.removeAll(TopicFilter.allOf(onePerTopic));
            all = all.add(onePerTopic);
        }
        return all;
    }

    /** Updates the leader's memory, once nothing can refuse the heartbeat any more. */
    void accept(ConsumerGroup group) {
        use.use(member, wanted, now);
        extended.forEach(subscription -> use.extend(subscription, now));
        if (!group.equals(known)) {
            use.retainSubscriptions(group.sets());
        }
        if (group.version() != known.version()) {
            notices.addAll(SubscriptionDifferences.describe(group, use));
        }
        notices.forEach(notice -> memory.notice("group " + group.name() + ": " + notice));
    }

    private ConsumerGroup finish(boolean inPlace, MetadataImage image) {
        Set<String> own = topicsOf(wanted);
        Set<String> running = topicsOf(ofOthers);
        running.addAll(topicsOf(before));
        for (String topic : sets.topics()) {
            if (own.contains(topic)) {
                age(topic, running.contains(topic), inPlace);
            } else if (!running.contains(topic)) {
                forgetIfUnused(topic);
            }
        }
        SubscriptionSets earlier = known.sets();
        if (!sets.equals(earlier)) {
            sets = sets.compact(entry -> !known.classic()
                    && (!sure
                            || !memory.members()
                                    .live(known.name(), entry.first(), entry.last(), now)
                                    .isEmpty()));
        }
        requireRoom(sets.entries().size() <= MAX_SETS, MAX_SETS + " combinations of filters");
        Bounds.atMost(
                "topics of group " + known.name(), consumed.size(), Bounds.MAX_SUBSCRIPTIONS, Limit.SUBSCRIPTIONS);
        // A topic that returns may have grown meanwhile, so partitions without a position are read from their start.
        return known.withSets(
                sets,
                revision,
                consumed,
                topic -> (earlier.filtersOf(topic).isEmpty()
                                        && !known.formerTopics().contains(topic))
                                || known.subscriptions().containsKey(topic)
                        ? GroupRules.seen(image, topic)
                        : TopicSeen.of(null));
    }

    /**
     * @param running whether the topic had a live member before this heartbeat
     * @param inPlace whether a filter that the member had before was replaced by the running application
     */
    private void age(String topic, boolean running, boolean inPlace) {
        List<TopicFilter> unused = subscriptionsOf(sets, topic);
        int used = unused.size();
        unused.removeIf(each -> wanted.contains(each) || ofOthers.contains(each));
        used -= unused.size();
        int room = SubscriptionSets.MAX_FILTERS_PER_TOPIC - used;
        requireRoom(
                room >= 0 || known.classic(), SubscriptionSets.MAX_FILTERS_PER_TOPIC + " filters for topic " + topic);
        for (TopicFilter each : unused) {
            long unusedMs = before.contains(each) ? 0 : use.unusedForMs(each, now);
            if (!running
                    && !sets.retired().contains(each)
                    && use.mayExtend(each)
                    && (unusedMs < keptMs || isRestart(topic))) {
                extended.add(each);
                unusedMs = 0;
            }
            boolean awaited = unusedMs < awaitedMs && !(sure && inPlace && before.contains(each));
            if (room-- <= 0 || unusedMs >= keptMs || (!awaited && known.mode() != GroupMode.SHARED)) {
                sets = sets.remove(each);
                notices.add(
                        SubscriptionDifferences.name(each) + " has ended; messages that only it matches are skipped");
            } else if (!awaited) {
                sets = sets.retire(each);
            }
        }
    }

    /** Whether the member brings a filter that the group stopped with. Those with its other filters are then about to start too. */
    private boolean isRestart(String topic) {
        return subscriptionsOf(known.sets(), topic).stream().anyMatch(wanted::contains);
    }

    private void forgetIfUnused(String topic) {
        List<TopicFilter> all = subscriptionsOf(sets, topic);
        if (use.activeForMs(now) >= keptMs && all.stream().allMatch(each -> use.unusedForMs(each, now) >= keptMs)) {
            all.forEach(each -> sets = sets.remove(each));
            if (!known.classic() && consumed.remove(topic) != null) {
                notices.add("no member subscribes to topic " + topic + " any more; the group keeps its position there");
            }
        }
    }

    private void requireRoom(boolean fits, String limit) {
        if (!fits) {
            throw new MetaException(
                    ErrorCode.SUBSCRIPTION_CONFLICT,
                    "the members of group " + known.name() + " already use " + limit
                            + ", which is the limit: use one of those, or another group");
        }
    }

    private static List<TopicFilter> subscriptionsOf(SubscriptionSets sets, String topic) {
        return sets.filtersOf(topic).stream()
                .map(filter -> new TopicFilter(topic, filter))
                .collect(Collectors.toCollection(ArrayList::new));
    }

    private static Set<String> topicsOf(Set<TopicFilter> subscriptions) {
        return subscriptions.stream().map(TopicFilter::topic).collect(Collectors.toCollection(HashSet::new));
    }
}
