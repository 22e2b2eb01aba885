package io.raftmq.broker.gateway.remoting.consume;

import static io.raftmq.broker.gateway.remoting.codec.RefusedException.quote;

import io.raftmq.broker.filter.Canaries;
import io.raftmq.broker.filter.Filter;
import io.raftmq.broker.filter.FilterCache;
import io.raftmq.broker.filter.SubscribedFilters;
import io.raftmq.broker.gateway.common.TopicNames;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory.Member;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import io.raftmq.client.wire.FilterSyntax;
import io.raftmq.client.wire.SystemTopic;
import io.raftmq.client.wire.proto.GatewaySubscription;
import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The subscriptions of each group's live members, and the conflicts between them. Members divide a topic's queues, so a queue
 * stops at a message that only another member wants, unless the topic is {@linkplain FilterSplits split}. Thread-safe.
 */
final class Subscriptions {

    private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);
    private static final int MAX_REPORTED = 10;

    private final Function<String, List<Member>> members;
    private final GatewayCounters counters;
    private final Function<String, Optional<ConsumerGroup>> registered;
    private final UnaryOperator<String> canaryProperty;
    private final Set<String> changed = ConcurrentHashMap.newKeySet();
    private final UnreportedFilters unreported;
    private final AtomicLong changes = new AtomicLong();
    /** By group, then by topic. */
    private final Map<String, SortedMap<String, Conflict>> conflicts = new HashMap<>();

    /**
     * @param holders the members of each distinct selector; one entry if members differ only in whether they have the topic
     * @param text empty if only canaries differ, as they should
     */
    private record Conflict(Map<Selector, List<String>> holders, boolean split, String text) {
        boolean ofFilters() {
            return holders.size() > 1;
        }
    }

    Subscriptions(
            Function<String, List<Member>> members,
            GatewayCounters counters,
            Function<String, Optional<ConsumerGroup>> registered,
            UnaryOperator<String> canaryProperty,
            LongSupplier nanos) {
        this.unreported = new UnreportedFilters(nanos);
        this.canaryProperty = canaryProperty;
        this.members = members;
        this.counters = counters;
        this.registered = registered;
    }

    /** Takes no lock, so the directory may call it under its own. */
    void changed(String group) {
        changed.add(group);
        changes.incrementAndGet();
    }

    /** Rises whenever the members of any group have changed, or an unreported filter is no longer awaited. */
    long changes() {
        return changes.get() + unreported.expiries();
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
        if (puller != null && puller.consumer().getBroadcast()) {
            return PullFilter.of(own);
        }
        Canaries canaries = canaries(group, topic);
        if (!canaries.isEmpty()) {
            return new PullFilter(
                    own,
                    sent == null && puller == null,
                    canaries.othersThan(own.filter(), differing(group, topic)),
                    null,
                    canaries);
        }
        Conflict conflict = conflictsOf(group).get(topic);
        List<Filter> others = ofDeparted(group, topic, own);
        if (conflict != null && conflict.ofFilters()) {
            List<String> onlyPuller = puller == null ? List.of() : List.of(puller.id());
            conflict.holders().forEach((selector, holders) -> {
                if (!selector.equals(own) && !onlyPuller.equals(holders)) {
                    others.add(selector.filter());
                }
            });
        }
        return others.isEmpty()
                ? PullFilter.of(own)
                : new PullFilter(own, sent == null && puller == null, others, null, Canaries.NONE);
    }

    /** Empty if the group has none. */
    String canaryProperty(String group) {
        return canaryProperty.apply(group);
    }

    /** The canaries that are live, or have just left without unregistering. */
    Canaries canaries(String group, String topic) {
        String property = canaryProperty(group);
        if (property.isEmpty()) {
            return Canaries.NONE;
        }
        String name = TopicNames.toNative(topic);
        List<Filter> declared = new ArrayList<>();
        registered.apply(group).ifPresent(known -> declared.addAll(SubscribedFilters.awaited(known, name)));
        Conflict conflict = conflictsOf(group).get(topic);
        List<Selector> live = new ArrayList<>();
        if (conflict != null) {
            live.addAll(conflict.holders().keySet());
        } else if (declared.stream().anyMatch(filter -> Canaries.isCanary(filter, property))) {
            // Without a conflict, all members subscribe alike.
            for (Member member : sharing(members.apply(group)).stream().limit(1).toList()) {
                Optional<Selector> common = of(member, topic);
                if (common.isEmpty()) {
                    return Canaries.NONE; // a departed canary ends only while the topic has a subscriber
                }
                live.add(common.get());
            }
        }
        live.forEach(selector -> declared.add(selector.filter()));
        if (!live.isEmpty() && live.stream().allMatch(selector -> selector.isCanary(property))) {
            declared.add(Filter.ALL); // the next stable member may want more than one that has just left
        }
        return Canaries.among(declared, property);
    }

    /** A text for each live or recent filter of a topic. That of members who all agree may be missing until the metadata has it. */
    Map<Filter, String> spellings(String group, String topic) {
        Map<Filter, String> texts = new LinkedHashMap<>(Map.of(Filter.ALL, FilterSyntax.ALL));
        registered
                .apply(group)
                .ifPresent(known -> known.sets()
                        .filtersOf(TopicNames.toNative(topic))
                        .forEach(text -> texts.putIfAbsent(FilterCache.get(text), text)));
        distinct(group, topic).forEach(selector -> texts.putIfAbsent(selector.filter(), selector.toString()));
        return texts;
    }

    /** The selectors of a topic's live members; empty if all agree, and are no canaries. */
    Set<Selector> distinct(String group, String topic) {
        Conflict conflict = conflictsOf(group).get(topic);
        return conflict == null ? Set.of() : conflict.holders().keySet();
    }

    boolean allPush(String group) {
        return sharing(members.apply(group)).stream().allMatch(GroupAccess::isPush);
    }

    /** A client's share of the retry topic under the group's canaries; empty if it gets everything. */
    Optional<RetryShare> withCanaries(Optional<RetryShare> share, String group, @Nullable Member puller) {
        if (canaryProperty(group).isEmpty()) {
            return share;
        }
        Function<String, Canaries> ofTopic = topic -> canaries(group, topic);
        RetryShare own = share.orElse(RetryShare.ALL)
                .leavingToStable(puller == null ? Map.of() : selectors(List.of(puller)), ofTopic)
                .withCanaries(ofTopic);
        return own.equals(RetryShare.ALL) ? share : Optional.of(own);
    }

    /** The ids of the live members with this subscription. */
    List<String> holders(String group, String topic, Selector selector) {
        return sharing(members.apply(group)).stream()
                .filter(member -> of(member, topic).equals(Optional.of(selector)))
                .map(Member::id)
                .toList();
    }

    /** The filters that the metadata still awaits, and that no live member has. They only end while the topic has a subscriber. */
    private List<Filter> ofDeparted(String group, String topic, Selector own) {
        String name = TopicNames.toNative(topic);
        List<Filter> departed = new ArrayList<>(0);
        registered
                .apply(group)
                .ifPresent(known -> departed.addAll(
                        SubscribedFilters.selection(known, name, own.filter()).awaited()));
        if (!own.filter().equals(Filter.ALL)) {
            departed.addAll(unreported(group, topic));
        }
        if (!departed.isEmpty()) {
            Set<Selector> live = inUse(group).getOrDefault(name, Set.of());
            departed.removeIf(filter ->
                    live.isEmpty() || live.stream().map(Selector::filter).anyMatch(filter::equals));
        }
        return departed;
    }

    /** The live and awaited filters of a topic; may be empty if there is only one. */
    Set<Filter> differing(String group, String topic) {
        Conflict conflict = conflictsOf(group).get(topic);
        ConsumerGroup known = registered.apply(group).orElse(null);
        List<String> awaited = known == null || known.mode() == GroupMode.BROADCAST
                ? List.of()
                : known.sets().filtersOf(TopicNames.toNative(topic));
        List<Filter> justLeft = unreported(group, topic);
        if (awaited.size() <= 1 && justLeft.isEmpty() && (conflict == null || !conflict.ofFilters())) {
            return Set.of();
        }
        Set<Filter> all = new HashSet<>(justLeft);
        awaited.forEach(text -> all.add(FilterCache.get(text)));
        if (conflict != null) {
            conflict.holders().keySet().forEach(selector -> all.add(selector.filter()));
        }
        return all;
    }

    private List<Filter> unreported(String group, String topic) {
        return unreported.isEmpty() ? List.of() : unreported.of(group, topic, reported(group, topic));
    }

    private List<Filter> reported(String group, String topic) {
        return registered.apply(group).stream()
                .flatMap(known -> known.sets().filtersOf(TopicNames.toNative(topic)).stream())
                .map(FilterCache::get)
                .toList();
    }

    /** Remembers the filters of a former conflict that neither a member nor the metadata has. Canaries have their own rules. */
    private void noteDeparted(String group, String topic, Conflict former) {
        List<Filter> reported = reported(group, topic);
        String property = canaryProperty(group);
        for (Selector selector : former.holders().keySet()) {
            if (!reported.isEmpty()
                    && !reported.contains(selector.filter())
                    && !selector.isCanary(property)
                    && holders(group, topic, selector).isEmpty()) {
                unreported.add(group, topic, selector.filter());
            }
        }
    }

    static Optional<Selector> of(Member member, String topic) {
        return member.consumer().getSubscriptionsList().stream()
                .filter(subscription -> subscription.getTopic().equals(topic))
                .findFirst()
                .flatMap(Selector::ifValid);
    }

    static Set<String> splitTopics(List<Member> members, String canaryProperty) {
        Map<String, Map<Selector, List<String>>> byTopic = holdersByTopic(sharing(members));
        byTopic.values()
                .removeIf(holders -> !isSplit(holders, members)
                        && !(holders.size() > 1
                                && holders.keySet().stream().anyMatch(selector -> selector.isCanary(canaryProperty))));
        return byTopic.keySet();
    }

    /** Whether the live members' filters have to read the topic side by side. */
    boolean isSplit(String group, String topic) {
        Conflict conflict = conflictsOf(group).get(topic);
        return conflict != null && conflict.split();
    }

    /** The widest filter cannot take over where a member chooses its own queues. */
    private static boolean isSplit(Map<Selector, List<String>> holders, List<Member> members) {
        return (holders.size() > 1 && sharing(members).stream().anyMatch(Cohorts::choosesQueues))
                || FilterSplits.isSplit(
                        holders.keySet().stream().map(Selector::filter).toList());
    }

    /** The selectors of the members that divide queues, by native topic name. */
    Map<String, Set<Selector>> inUse(String group) {
        return selectors(members.apply(group));
    }

    static Map<String, Set<Selector>> selectors(List<Member> members) {
        Map<String, Set<Selector>> byTopic = new TreeMap<>();
        holdersByTopic(sharing(members))
                .forEach((topic, holders) -> byTopic.put(TopicNames.toNative(topic), holders.keySet()));
        return byTopic;
    }

    /** By member, the topics for which it lacks the one filter that covers all others. */
    static Map<String, Set<String>> narrower(List<Member> members, Set<String> splitTopics) {
        Map<String, Set<String>> narrower = new HashMap<>();
        holdersByTopic(sharing(members)).forEach((topic, holders) -> {
            Selector widest = holders.keySet().stream()
                    .filter(one ->
                            holders.keySet().stream().map(Selector::filter).allMatch(one.filter()::covers))
                    .findFirst()
                    .orElse(null);
            if (widest != null && !splitTopics.contains(topic)) {
                holders.remove(widest);
                holders.values().stream()
                        .flatMap(List::stream)
                        .forEach(id -> narrower.computeIfAbsent(id, key -> new HashSet<>())
                                .add(topic));
            }
        });
        return narrower;
    }

    private static List<Member> sharing(List<Member> members) {
        return members.stream()
                .filter(member -> !member.consumer().getBroadcast())
                .toList();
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

    /** The group's conflicts, for a person. */
    List<String> describe(String group) {
        return conflictsOf(group).values().stream()
                .map(Conflict::text)
                .filter(text -> !text.isEmpty())
                .limit(MAX_REPORTED)
                .toList();
    }

    private synchronized SortedMap<String, Conflict> conflictsOf(String group) {
        SortedMap<String, Conflict> known = conflicts.getOrDefault(group, Collections.emptySortedMap());
        if (!changed.remove(group)) {
            return known;
        }
        known.forEach((topic, former) -> noteDeparted(group, topic, former));
        SortedMap<String, Conflict> found = find(group, known);
        if (found.isEmpty()) {
            conflicts.remove(group);
        } else {
            conflicts.put(group, found);
        }
        return found;
    }

    private SortedMap<String, Conflict> find(String group, Map<String, Conflict> known) {
        List<Member> sharing = sharing(members.apply(group));
        SortedMap<String, Conflict> found = new TreeMap<>();
        int logged = 0;
        String property = canaryProperty(group);
        for (var entry : holdersByTopic(sharing.size() > 1 || !property.isEmpty() ? sharing : List.of())
                .entrySet()) {
            String topic = entry.getKey();
            Map<Selector, List<String>> holders = entry.getValue();
            int missing = sharing.size()
                    - holders.values().stream().mapToInt(List::size).sum();
            Map<Selector, List<String>> stable = new LinkedHashMap<>(holders);
            boolean hasCanary = stable.keySet().removeIf(selector -> selector.isCanary(property));
            if (holders.size() == 1 && missing == 0 && !hasCanary) {
                continue;
            }
            String text = stable.size() <= 1 && missing == 0 ? "" : text(topic, stable, missing);
            Conflict conflict = new Conflict(holders, isSplit(holders, sharing), text);
            Conflict before = known.get(topic);
            if (!text.isEmpty()
                    && (before == null || before.text().isEmpty() || before.ofFilters() != conflict.ofFilters())) {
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
        for (Member member : members) {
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
        if (holders.size() <= 1) {
            return "topic " + quote(topic) + ": " + missing
                    + " of the members do not subscribe to it; retries can be delayed, and go to those members if it stays without a subscriber;"
                    + " subscribe all members to the same topics, or use a group for each";
        }
        return holders.entrySet().stream()
                .limit(2)
                .map(entry -> quote(entry.getValue().get(0)) + " subscribes to "
                        + quote(entry.getKey().toString()))
                .collect(
                        Collectors.joining(
                                ", but ",
                                "topic " + quote(topic) + ": ",
                                "; messages can be delayed or repeated; use the same filter in all members, or a group for each filter"));
    }
}
