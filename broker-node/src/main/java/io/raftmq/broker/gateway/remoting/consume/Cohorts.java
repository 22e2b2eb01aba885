package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * Groups whose members differ in their topics. A client divides each topic's queues among all members that the broker lists, so
 * nobody would read the share of a member that lacks the topic. It is therefore told only of its cohort: the members with the same
 * topics. A topic that several cohorts have is read by the largest, while the others stand by. Thread-safe.
 */
final class Cohorts {
    private static final Comparator<Cohort> READER_FIRST = Comparator.<Cohort>comparingInt(
                    cohort -> -cohort.ids().size())
            .thenComparingInt(cohort -> cohort.topics().size())
            .thenComparing(cohort -> cohort.ids().get(0));

    /** By group, then by member. Only groups with several cohorts are present. */
    private final Map<String, Map<String, Cohort>> groups = new ConcurrentHashMap<>();

    private record Cohort(Set<String> topics, List<String> ids, Set<String> standbyTopics) {}

    /** @param members sorted by id */
    void changed(String group, List<Member> members) {
        Map<Set<String>, Cohort> byTopics = new HashMap<>();
        for (Member member : members) {
            // A broadcasting member reads for itself, so it takes no share.
            Set<String> topics = member.consumer().getBroadcast()
                    ? Set.of()
                    : member.consumer().getSubscriptionsList().stream()
                            .map(GatewaySubscription::getTopic)
                            .filter(topic -> !GroupAccess.isPopRetryTopic(group, topic))
                            .collect(Collectors.toSet());
            byTopics.computeIfAbsent(topics, key -> new Cohort(key, new ArrayList<>(), new HashSet<>()))
                    .ids()
                    .add(member.id());
        }
        if (byTopics.size() <= 1) {
            groups.remove(group);
            return;
        }
        Set<String> read = new HashSet<>();
        Map<String, Cohort> byMember = new HashMap<>();
        for (Cohort cohort : byTopics.values().stream().sorted(READER_FIRST).toList()) {
            cohort.topics().stream().filter(read::contains).forEach(cohort.standbyTopics()::add);
            read.addAll(cohort.topics());
            cohort.ids().forEach(id -> byMember.put(id, cohort));
        }
        // A pull consumer may choose its queues itself, so it can neither stand by nor be relied on to read for others.
        boolean overlap = byTopics.values().stream()
                .anyMatch(cohort -> !cohort.standbyTopics().isEmpty());
        if (overlap && !members.stream().allMatch(GroupAccess::isPush)) {
            groups.remove(group);
        } else {
            groups.put(group, byMember);
        }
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
        return Optional.ofNullable(groups.getOrDefault(group, Map.of()).get(id));
    }
}
