package io.raftmq.broker.gateway.remoting.consume;

import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.FilterCache;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.meta.model.SubscriptionSets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * Keeps a retry from a member that does not want its original, while a member that does may be restarting or about to take over.
 * Later retries wait behind it, so the wait ends once the group's members have not changed for {@link #LIMIT}. Thread-safe.
 */
final class RetryWaits {
    /** Longer than {@link Cohorts#WIDEST_AFTER} and a rebalance. */
    static final Duration LIMIT = Duration.ofMinutes(2);

    private final Map<String, Change> changes = new ConcurrentHashMap<>();
    private final LongSupplier nanos;

    private record Change(long atNanos, List<Member> members) {}

    RetryWaits(LongSupplier nanos) {
        this.nanos = nanos;
    }

    void changed(String group, List<Member> members) {
        changes.compute(group, (name, before) -> members.isEmpty() ? null : new Change(nanos.getAsLong(), members));
    }

    /** Whether a member that is missing now may only be restarting. */
    boolean awaitsMembers(String group) {
        Change change = changes.get(group);
        return change == null || isRecent(change);
    }

    private boolean isRecent(Change change) {
        return nanos.getAsLong() - change.atNanos() < LIMIT.toNanos();
    }

    /**
     * A client's share of the retry topic; empty if it gets everything.
     *
     * @param recent the subscriptions of the group's live and recent members
     */
    Optional<RetryShare> narrow(Optional<RetryShare> share, String group, String client, SubscriptionSets recent) {
        Change change = changes.get(group);
        if (change == null || !isRecent(change)) {
            return share;
        }
        // A client that has just reconnected may be any member.
        Map<String, Set<Selector>> own = Subscriptions.selectors(change.members().stream()
                .filter(member -> client.isEmpty() || member.id().equals(client))
                .toList());
        Map<String, List<Filter>> others = new HashMap<>();
        for (String topic : recent.topics()) {
            List<Filter> lacking = recent.filtersOf(topic).stream()
                    .map(FilterCache::get)
                    .filter(filter -> own.getOrDefault(topic, Set.of()).stream()
                            .map(Selector::filter)
                            .noneMatch(filter::equals))
                    .toList();
            if (!lacking.isEmpty()) {
                others.put(topic, lacking);
            }
        }
        // One that subscribes only to the retry topic wants all of it.
        return own.isEmpty() || others.isEmpty()
                ? share
                : Optional.of(share.orElse(RetryShare.ALL).leaving(others, own));
    }
}
