package io.raftmq.broker.gateway.remoting.consume;

import static io.raftmq.broker.gateway.remoting.codec.RefusedException.quote;

import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GatewaySubscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscriptions of each group's live members, and the conflicts between them. Members divide a topic's queues, so a message
 * that a queue's owner filters out is lost for the others. Thread-safe.
 */
final class Subscriptions {
    /** For so long a conflict holds messages back instead of losing them, which covers a rolling change. */
    static final Duration HOLD = Duration.ofMinutes(10);

    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
    private static final int MAX_REPORTED = 10;

    private final Function<String, List<Member>> members;
    private final GatewayCounters counters;
    private final LongSupplier nanos;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    /** By group, then by topic. */
    private final Map<String, SortedMap<String, Conflict>> conflicts = new HashMap<>();

    /** @param holders the members of each distinct selector; one entry if members differ only in whether they have the topic */
    private record Conflict(
            Map<Selector, List<String>> holders, String text, long sinceNanos, AtomicBoolean lossLogged) {
        boolean ofFilters() {
            return holders.size() > 1;
        }
    }

    Subscriptions(Function<String, List<Member>> members, GatewayCounters counters, LongSupplier nanos) {
        this.members = members;
        this.counters = counters;
        this.nanos = nanos;
    }

    /** Takes no lock, so the directory may call it under its own. */
    void changed(String group) {
        changed.add(group);
    }

    /** Logs and counts the group's new conflicts without waiting for a pull. */
    void refresh(String group) {
        conflictsOf(group);
    }

    /**
     * The filter of a pull: by its own subscription, else by the one in its client's heartbeat, else by the group's newest.
     *
     * @param puller null if the client is not known as a member
     * @param sent the subscription in the pull, if it has one
     */
    PullFilter filter(String group, String topic, @Nullable Member puller, @Nullable Selector sent) {
        Selector own = sent != null ? sent : subscribed(group, topic, puller);
        Conflict conflict = conflictsOf(group).get(topic);
        if (conflict == null
                || !conflict.ofFilters()
                || (puller != null && puller.consumer().getBroadcast())) {
            return PullFilter.of(own);
        }
        List<String> onlyPuller = puller == null ? List.of() : List.of(puller.id());
        Set<Selector> others = new HashSet<>(conflict.holders().keySet());
        others.removeIf(selector ->
                selector.equals(own) || onlyPuller.equals(conflict.holders().get(selector)));
        boolean holding = nanos.getAsLong() - conflict.sinceNanos() < HOLD.toNanos();
        return new PullFilter(own, sent == null && puller == null, others, holding);
    }

    private Selector subscribed(String group, String topic, @Nullable Member puller) {
        return (puller != null ? Stream.of(puller) : newestFirst(members.apply(group)))
                .flatMap(member -> member.consumer().getSubscriptionsList().stream())
                .filter(subscription -> subscription.getTopic().equals(topic))
                .findFirst()
                .map(Selector::of)
                .orElseThrow(() -> new RefusedException(
                        ResponseCode.SUBSCRIPTION_NOT_EXIST,
                        "no heartbeat of group " + quote(group) + " has subscribed to topic " + quote(topic)));
    }

    static Stream<Member> newestFirst(List<Member> members) {
        return members.stream()
                .sorted(Comparator.comparingLong(member -> -member.client().getChangedMs()));
    }

    /** Counts a message with the verdict {@code LOSE}. */
    void lost(String group, String topic) {
        counters.conflictSkipped().increment();
        Conflict conflict = conflictsOf(group).get(topic);
        if (conflict != null && !conflict.lossLogged().getAndSet(true)) {
            LOG.warn(
                    "group {} has had conflicting subscriptions for {} minutes and now skips messages that some members want; {}",
                    quote(group),
                    HOLD.toMinutes(),
                    conflict.text());
        }
    }

    /** The group's conflicts, for a person. */
    List<String> describe(String group) {
        return conflictsOf(group).values().stream()
                .limit(MAX_REPORTED)
                .map(Conflict::text)
                .toList();
    }

    private synchronized SortedMap<String, Conflict> conflictsOf(String group) {
        SortedMap<String, Conflict> known = conflicts.getOrDefault(group, Collections.emptySortedMap());
        if (!changed.remove(group)) {
            return known;
        }
        SortedMap<String, Conflict> found = find(group, known);
        if (found.isEmpty()) {
            conflicts.remove(group);
        } else {
            conflicts.put(group, found);
        }
        return found;
    }

    private SortedMap<String, Conflict> find(String group, Map<String, Conflict> known) {
        List<Member> sharing = members.apply(group).stream()
                .filter(member -> !member.consumer().getBroadcast())
                .toList();
        SortedMap<String, Conflict> found = new TreeMap<>();
        int logged = 0;
        for (var entry : holdersByTopic(sharing).entrySet()) {
            String topic = entry.getKey();
            Map<Selector, List<String>> holders = entry.getValue();
            int missing = sharing.size()
                    - holders.values().stream().mapToInt(List::size).sum();
            if (holders.size() == 1 && missing == 0) {
                continue;
            }
            Conflict conflict =
                    new Conflict(holders, text(topic, holders, missing), nanos.getAsLong(), new AtomicBoolean());
            Conflict before = known.get(topic);
            if (before != null && before.ofFilters() == conflict.ofFilters()) {
                conflict = new Conflict(holders, conflict.text(), before.sinceNanos(), before.lossLogged());
            } else {
                counters.subscriptionConflicts().increment();
                if (logged++ < MAX_REPORTED) {
                    LOG.warn("group {} has conflicting subscriptions; {}", quote(group), conflict.text());
                }
            }
            found.put(topic, conflict);
        }
        return found;
    }

    private static Map<String, Map<Selector, List<String>>> holdersByTopic(List<Member> members) {
        Map<String, Map<Selector, List<String>>> byTopic = new HashMap<>();
        for (Member member : members.size() > 1 ? members : List.<Member>of()) {
            for (GatewaySubscription subscription : member.consumer().getSubscriptionsList()) {
                if (SystemTopic.RETRY.matches(subscription.getTopic())) {
                    continue; // clients add these themselves
                }
                Selector.ifValid(subscription)
                        .ifPresent(selector -> byTopic.computeIfAbsent(
                                        subscription.getTopic(), topic -> new LinkedHashMap<>())
                                .computeIfAbsent(selector, key -> new ArrayList<>())
                                .add(member.id()));
            }
        }
        return byTopic;
    }

    private static String text(String topic, Map<Selector, List<String>> holders, int missing) {
        if (holders.size() == 1) {
            return "topic " + quote(topic) + ": " + missing
                    + " of the members do not subscribe to it, but may get its retries, and with pull consumers some queues may stay unread;"
                    + " subscribe all members to the same topics";
        }
        return holders.entrySet().stream()
                .limit(2)
                .map(entry -> quote(entry.getValue().get(0)) + " subscribes to "
                        + quote(entry.getKey().toString()))
                .collect(Collectors.joining(
                        ", but ",
                        "topic " + quote(topic) + ": ",
                        "; queues stall for up to " + HOLD.toMinutes()
                                + " minutes, then messages are skipped; use the same subscription in all members"));
    }
}
