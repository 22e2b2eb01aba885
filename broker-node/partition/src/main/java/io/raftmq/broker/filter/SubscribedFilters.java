package io.raftmq.broker.filter;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.SubscriptionSets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds filters among the subscriptions of a group, whatever their spelling. */
public final class SubscribedFilters {
    private SubscribedFilters() {}

    /** The subscription version with which a member receives by this filter; 0 if it has to subscribe first. */
    public static long version(ConsumerGroup group, String topic, String filter) {
        return group.subscriptions().containsKey(topic)
                ? group.sets().versionOf(Map.of(topic, spelling(group, topic, filter)))
                : 0;
    }

    /** The group's own spelling of the filter, or the given one if the group has no such filter. */
    public static String spelling(ConsumerGroup group, String topic, String filter) {
        for (String known : group.sets().filtersOf(topic)) {
            if (isSame(filter, known)) {
                return known;
            }
        }
        return filter;
    }

    /** A member's own filter, together with the group's other filters for the topic. */
    public static Selection selection(ConsumerGroup group, String topic, Filter own) {
        SubscriptionSets sets = group.sets();
        List<Filter> awaited = new ArrayList<>(0);
        List<Filter> retired = new ArrayList<>(0);
        if (own != Filter.ALL && group.mode() != GroupMode.BROADCAST) {
            for (String text : sets.filtersOf(topic)) {
                Filter other = FilterCache.get(text);
                if (!other.equals(own)) {
                    (sets.isRetired(topic, text) ? retired : awaited).add(other);
                }
            }
        }
        return new Selection(own, awaited, retired);
    }

    /** The same with effective filters. */
    public static Selection selection(ConsumerGroup group, String topic, Filter own, Canaries canaries) {
        if (canaries.isEmpty()) {
            return selection(group, topic, own);
        }
        List<Filter> awaited = new ArrayList<>(canaries.othersThan(own, List.of()));
        if (Canaries.isCanary(own, canaries.property()) && !canaries.stable().contains(Filter.ALL)) {
            // A canary skips nothing: the stable members may have just left, and their successors may want more.
            // ALL is the only filter whose results outlast the receives that lack it.
            awaited.add(Filter.ALL);
        }
        List<Filter> retired = new ArrayList<>(canaries.othersThan(
                own,
                group.sets().filtersOf(topic).stream().map(FilterCache::get).toList()));
        retired.removeAll(awaited);
        return new Selection(canaries.effective(own), awaited, retired);
    }

    /** @param property the group's canary property; empty if it has none */
    public static Canaries canaries(ConsumerGroup group, String topic, String property) {
        return property.isEmpty() ? Canaries.NONE : Canaries.among(awaited(group, topic), property);
    }

    /** The effective filter with this {@linkplain Filter#id id}. */
    public static Optional<Filter> effective(ConsumerGroup group, String topic, String property, long id) {
        return Stream.concat(group.sets().filtersOf(topic).stream().map(FilterCache::get), Stream.of(Filter.ALL))
                .map(canaries(group, topic, property)::effective)
                .filter(filter -> filter.id() == id)
                .findFirst();
    }

    /** The filters of the members that are live or have just left. */
    public static List<Filter> awaited(ConsumerGroup group, String topic) {
        return group.sets().filtersOf(topic).stream()
                .filter(text -> !group.sets().isRetired(topic, text))
                .map(FilterCache::get)
                .toList();
    }

    /** Matches what any member of the group wants of the topic. */
    public static Filter anyOf(ConsumerGroup group, String topic, String canaryProperty) {
        if (canaries(group, topic, canaryProperty).stable().contains(Filter.ALL)) {
            return Filter.ALL;
        }
        List<Filter> filters = awaited(group, topic);
        if (filters.size() <= 1) {
            return filters.isEmpty() ? FilterCache.get(group.subscriptions().getOrDefault(topic, "*")) : filters.get(0);
        }
        return new Filter() {
            @Override
            public boolean matches(Properties message) {
                return filters.stream().anyMatch(filter -> filter.matches(message));
            }

            @Override
            public boolean mayMatch(long tagSummary) {
                return filters.stream().anyMatch(filter -> filter.mayMatch(tagSummary));
            }
        };
    }

    private static boolean isSame(String one, String other) {
        try {
            return one.equals(other) || FilterCache.get(one).equals(FilterCache.get(other));
        } catch (BadFilterException e) {
            return false;
        }
    }
}
