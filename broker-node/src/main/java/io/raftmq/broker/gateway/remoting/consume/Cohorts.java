package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.client.wire.proto.GatewaySubscription;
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
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Groups whose members differ in their topics. A client divides each topic's queues among all members that the broker lists, so
 * nobody would read the share of a member that lacks the topic. It is therefore told only of its cohort: the members with the same
 * topics. A topic that several cohorts have is read by the largest, while the others stand by.
 *
 * <p>A member's queues stop at messages that only a wider filter matches. If that lasts, as beside a canary, the narrower members
 * stand by too. Thread-safe.
 */
final class Cohorts {
    /** A quick deployment ends within it, and spares its first new member the whole load. */
    static final Duration WIDEST_AFTER = Duration.ofMinutes(1);

    private static final Comparator<Cohort> READER_FIRST = Comparator.<Cohort>comparingInt(
                    cohort -> cohort.standbyTopics().size())
            .thenComparingInt(cohort -> -cohort.ids().size())
            .thenComparingInt(cohort -> cohort.topics().size())
            .thenComparing(cohort -> cohort.ids().get(0));

    /** By group, then by member. Only groups with several cohorts are present. */
    private final Map<String, Map<String, Cohort>> groups = new ConcurrentHashMap<>();

    private final Map<String, ByFilter> byFilter = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    /** The cohorts that apply once the filters have differed for {@link #WIDEST_AFTER}. */
    private record ByFilter(long sinceNanos, Map<String, Cohort> cohorts) {}

    private record Cohort(Set<String> topics, List<String> ids, Set<String> standbyTopics) {}

    Cohorts(LongSupplier nanos) {
        this.nanos = nanos;
    }

    /** @param members sorted by id */
    void changed(String group, List<Member> members) {
        groups.compute(group, (name, before) -> divide(group, members, Map.of()));
        Map<String, Set<String>> narrower = Subscriptions.narrower(members);
        Map<String, Cohort> later = narrower.isEmpty() ? null : divide(group, members, narrower);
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
    private static @Nullable Map<String, Cohort> divide(
            String group, List<Member> members, Map<String, Set<String>> narrower) {
        Map<List<Set<String>>, Cohort> byTopics = new HashMap<>();
        for (Member member : members) {
            // A broadcasting member reads for itself, so it takes no share.
            Set<String> topics = member.consumer().getBroadcast()
                    ? Set.of()
                    : member.consumer().getSubscriptionsList().stream()
                            .map(GatewaySubscription::getTopic)
                            .filter(topic -> !GroupAccess.isPopRetryTopic(group, topic))
                            .collect(Collectors.toSet());
            Set<String> left = narrower.getOrDefault(member.id(), Set.of());
            byTopics.computeIfAbsent(
                            List.of(topics, left), key -> new Cohort(topics, new ArrayList<>(), new HashSet<>(left)))
                    .ids()
                    .add(member.id());
        }
        if (byTopics.size() <= 1) {
            return null;
        }
        Set<String> read = new HashSet<>();
        Map<String, Cohort> byMember = new HashMap<>();
        for (Cohort cohort : byTopics.values().stream().sorted(READER_FIRST).toList()) {
            cohort.topics().stream().filter(read::contains).forEach(cohort.standbyTopics()::add);
            cohort.topics().stream()
                    .filter(topic -> !cohort.standbyTopics().contains(topic))
                    .forEach(read::add);
            cohort.ids().forEach(id -> byMember.put(id, cohort));
        }
        // A pull consumer may choose its queues itself, so it can neither stand by nor be relied on to read for others.
        boolean overlap = byTopics.values().stream()
                .anyMatch(cohort -> !cohort.standbyTopics().isEmpty());
        return overlap && !members.stream().allMatch(GroupAccess::isPush) ? null : byMember;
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
        ByFilter later = byFilter.get(group);
        if (later != null && nanos.getAsLong() - later.sinceNanos() >= WIDEST_AFTER.toNanos()) {
            return Optional.ofNullable(later.cohorts().get(id));
        }
        return Optional.ofNullable(groups.getOrDefault(group, Map.of()).get(id));
    }
}
