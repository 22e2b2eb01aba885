package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.client.wire.SystemTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Groups whose members differ in their topics. A client divides each topic's queues among all members that the broker lists, so
 * nobody would read the share of a member that lacks the topic. It is therefore told only of its cohort: the members with the same
 * topics. A topic that several cohorts have is read by the largest stable one, while the others stand by. In a {@linkplain FilterSplits split}
 * topic each filter counts as a topic of its own. In the retry topic each cohort has a {@link RetryShare}.
 *
 * <p>A member's queues stop at messages that only a wider filter matches. If that lasts, the narrower members
 * stand by too. Thread-safe.
 */
final class Cohorts {
    /** A quick deployment ends within it, and spares its first new member the whole load. */
    static final Duration WIDEST_AFTER = Duration.ofMinutes(1);

    private static final Comparator<Cohort> READER_FIRST = Comparator.<Cohort>comparingInt(
                    cohort -> cohort.standbyTopics().size())
            .thenComparing(Cohort::canary)
            .thenComparingInt(cohort -> -cohort.ids().size())
            .thenComparingInt(cohort -> cohort.feeds().size())
            .thenComparing(cohort -> cohort.ids().get(0));

    /** By group, then by member. Only groups with several cohorts are present. */
    private final Map<String, Map<String, Cohort>> groups = new ConcurrentHashMap<>();

    private final Map<String, ByFilter> byFilter = new ConcurrentHashMap<>();

    /** The members of the groups that are divided again once the feature level allows split topics. */
    private final Map<String, List<Member>> awaitingLevel = new ConcurrentHashMap<>();

    private final LongSupplier nanos;
    private final BooleanSupplier maySplit;
    private final UnaryOperator<String> canaryProperty;

    /** The cohorts that apply once the filters have differed for {@link #WIDEST_AFTER}. */
    private record ByFilter(long sinceNanos, Map<String, Cohort> cohorts) {}

    private record Cohort(
            Set<Feed> feeds,
            boolean canary,
            List<String> ids,
            Set<String> narrowerTopics,
            Set<String> standbyTopics,
            @Nullable RetryShare retries) {
        Cohort with(RetryShare share) {
            return new Cohort(feeds, canary, ids, narrowerTopics, standbyTopics, share);
        }
    }

    /** What needs one reader: a topic, or one filter of a split topic. */
    private record Feed(String topic, Optional<Selector> selector) {}

    Cohorts(LongSupplier nanos, BooleanSupplier maySplit, UnaryOperator<String> canaryProperty) {
        this.canaryProperty = canaryProperty;
        this.maySplit = maySplit;
        this.nanos = nanos;
    }

    /** @param members sorted by id */
    synchronized void changed(String group, List<Member> members) {
        Set<String> split = Subscriptions.splitTopics(members, canaryProperty.apply(group));
        awaitingLevel.remove(group);
        if (!split.isEmpty() && !maySplit.getAsBoolean()) {
            awaitingLevel.put(group, members);
            split.clear();
        }
        groups.compute(group, (name, before) -> divide(group, members, split, Map.of()));
        Map<String, Set<String>> narrower = Subscriptions.narrower(members, split);
        Map<String, Cohort> later = narrower.isEmpty() || members.stream().anyMatch(Cohorts::choosesQueues)
                ? null
                : divide(group, members, split, narrower);
        byFilter.compute(
                group,
                (name, before) -> later == null
                        ? null
                        : new ByFilter(before == null ? nanos.getAsLong() : before.sinceNanos(), later));
    }

    /**
     * Null if all members are one cohort.
     *
     * @param narrower by member, the topics that it leaves to a wider filter
     */
    private @Nullable Map<String, Cohort> divide(
            String group, List<Member> members, Set<String> split, Map<String, Set<String>> narrower) {
        Map<List<?>, Cohort> byFeeds = new HashMap<>();
        Set<String> choosing = new HashSet<>();
        for (Member member : members) {
            // A broadcasting member reads for itself, so it takes no share.
            Set<Feed> feeds = member.consumer().getBroadcast()
                    ? Set.of()
                    : member.consumer().getSubscriptionsList().stream()
                            .filter(each -> !GroupAccess.isPopRetryTopic(group, each.getTopic()))
                            .map(each -> new Feed(
                                    each.getTopic(),
                                    split.contains(each.getTopic()) ? Selector.ifValid(each) : Optional.empty()))
                            .collect(Collectors.toSet());
            boolean canary = feeds.stream()
                    .flatMap(feed -> feed.selector().stream())
                    .anyMatch(selector -> selector.isCanary(canaryProperty.apply(group)));
            Set<String> left = narrower.getOrDefault(member.id(), Set.of());
            byFeeds.computeIfAbsent(
                            List.of(feeds, left),
                            key -> new Cohort(feeds, canary, new ArrayList<>(), left, new HashSet<>(left), null))
                    .ids()
                    .add(member.id());
            if (choosesQueues(member)) {
                choosing.add(member.id());
            }
        }
        if (byFeeds.size() <= 1) {
            return null;
        }
        Set<Feed> read = new HashSet<>();
        Map<String, Cohort> byMember = new HashMap<>();
        List<Cohort> sorted = byFeeds.values().stream().sorted(READER_FIRST).toList();
        for (Cohort cohort : sorted) {
            if (cohort.ids().stream().noneMatch(choosing::contains)) {
                for (Feed feed : cohort.feeds()) {
                    if (!cohort.narrowerTopics().contains(feed.topic()) && !read.add(feed)) {
                        cohort.standbyTopics().add(feed.topic());
                    }
                }
            }
            cohort.ids().forEach(id -> byMember.put(id, cohort));
        }
        shareRetries(SystemTopic.RETRY.of(group), sorted, members)
                .forEach(cohort -> cohort.ids().forEach(id -> byMember.put(id, cohort)));
        return byMember;
    }

    /** The cohorts that have the retry topic, with their shares; none unless there are several, all of push consumers. */
    private static List<Cohort> shareRetries(String topic, List<Cohort> cohorts, List<Member> members) {
        Feed feed = new Feed(topic, Optional.empty());
        List<Map<String, Set<Selector>>> wanted = new ArrayList<>();
        List<Cohort> readers = new ArrayList<>();
        for (Cohort cohort : cohorts) {
            if (cohort.feeds().contains(feed)) {
                Set<String> ids = Set.copyOf(cohort.ids());
                List<Member> own = members.stream()
                        .filter(member -> ids.contains(member.id()))
                        .toList();
                if (!own.stream().allMatch(GroupAccess::isPush)) {
                    return List.of();
                }
                readers.add(cohort.with(new RetryShare(wanted, wanted.size())));
                wanted.add(Subscriptions.selectors(own));
            }
        }
        if (readers.size() < 2) {
            return List.of();
        }
        readers.forEach(cohort -> cohort.standbyTopics().remove(topic));
        return readers;
    }

    /** Empty unless the topic is the group's retry topic, and several cohorts read it. */
    Optional<RetryShare> retryShare(String group, String id, String topic) {
        if (!SystemTopic.RETRY.matches(topic) || !topic.equals(SystemTopic.RETRY.of(group))) {
            return Optional.empty();
        }
        Map<String, Cohort> byMember = current(group);
        Cohort own = byMember.get(id);
        if (own != null) {
            return Optional.ofNullable(own.retries());
        }
        return byMember.values().stream().anyMatch(cohort -> cohort.retries() != null)
                ? Optional.of(RetryShare.NOTHING)
                : Optional.empty();
    }

    /** Such a member can neither stand by nor be relied on to read for others. */
    static boolean choosesQueues(Member member) {
        return GroupAccess.isPush(member)
                ? member.consumer().getOwnQueues()
                : !member.consumer().getLitePull();
    }

    /** Whether the member has to leave the topic, and its locks there, to a wider filter. */
    boolean yields(String group, String id, String topic) {
        return cohort(group, id)
                .filter(cohort -> cohort.narrowerTopics().contains(topic))
                .isPresent();
    }

    /** The sorted ids of the members that this one divides its queues with; empty if these are all members. */
    Optional<List<String>> peers(String group, String id) {
        return cohort(group, id).map(Cohort::ids);
    }

    boolean standsBy(String group, String id, String topic) {
        return cohort(group, id)
                .filter(cohort -> cohort.standbyTopics().contains(topic))
                .isPresent();
    }

    private Optional<Cohort> cohort(String group, String id) {
        return Optional.ofNullable(current(group).get(id));
    }

    private Map<String, Cohort> current(String group) {
        if (!awaitingLevel.isEmpty() && maySplit.getAsBoolean()) {
            synchronized (this) {
                Map.copyOf(awaitingLevel).forEach(this::changed);
            }
        }
        ByFilter later = byFilter.get(group);
        if (later != null && nanos.getAsLong() - later.sinceNanos() >= WIDEST_AFTER.toNanos()) {
            return later.cohorts();
        }
        return groups.getOrDefault(group, Map.of());
    }
}
