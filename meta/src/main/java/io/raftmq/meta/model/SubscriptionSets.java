package io.raftmq.meta.model;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions of a group's live and recent members. A receive carries only a version, so each set has a range of versions
 * and at most one filter for each topic. Members that differ only in their topics share a set.
 *
 * @param version the group's subscription version
 * @param floor lower versions are superseded: their filters still count, but nobody may receive by them
 * @param entries oldest first
 * @param retired the subscriptions for which ordered consumption no longer waits
 */
public record SubscriptionSets(long version, long floor, List<Entry> entries, Set<TopicFilter> retired) {
    public static final int MAX_FILTERS_PER_TOPIC = 64;
    public static final SubscriptionSets NONE = new SubscriptionSets(0, 0, List.of(), Set.of());

    /** The filters by topic for the versions from {@code first} to {@code last} */
    public record Entry(long first, long last, SortedMap<String, String> filters) {
        public Entry {
            filters = Collections.unmodifiableSortedMap(filters);
        }

        boolean covers(Map<String, String> wanted) {
            return filters.entrySet().containsAll(wanted.entrySet());
        }

        boolean agreesWith(Map<String, String> wanted) {
            return wanted.entrySet().stream()
                    .allMatch(each -> each.getValue().equals(filters.getOrDefault(each.getKey(), each.getValue())));
        }
    }

    public SubscriptionSets {
        entries = List.copyOf(entries);
        retired = Set.copyOf(retired);
    }

    /** One set for all members. */
    public static SubscriptionSets of(long version, SortedMap<String, String> filters) {
        return new SubscriptionSets(version, version, List.of(new Entry(version, version, filters)), Set.of());
    }

    /** The filters of a topic, newest first. */
    public List<String> filtersOf(String topic) {
        List<String> filters = new ArrayList<>(1);
        for (int i = entries.size() - 1; i >= 0; i--) {
            String filter = entries.get(i).filters().get(topic);
            if (filter != null && !filters.contains(filter)) {
                filters.add(filter);
            }
        }
        return filters;
    }

    /** Whether any of the topics has more than one filter. */
    public boolean differIn(Set<String> topics) {
        return entries.size() > 1
                && topics.stream().anyMatch(topic -> filtersOf(topic).size() > 1);
    }

    public SortedSet<String> topics() {
        SortedSet<String> topics = new TreeSet<>();
        entries.forEach(entry -> topics.addAll(entry.filters().keySet()));
        return topics;
    }

    public boolean isRetired(String topic, String filter) {
        return !retired.isEmpty() && retired.contains(new TopicFilter(topic, filter));
    }

    /** The filter that a version has for a topic; null if it has none. */
    public @Nullable String filterAt(long asked, String topic) {
        for (Entry entry : entries) {
            if (entry.first() <= asked && asked <= entry.last()) {
                return entry.filters().get(topic);
            }
        }
        return null;
    }

    /** The version for a member with these subscriptions, or 0 if they must be added. It never falls: clients keep their highest. */
    public long versionOf(Map<String, String> wanted) {
        if (retired.stream().anyMatch(each -> each.filter().equals(wanted.get(each.topic())))) {
            return 0;
        }
        for (int i = entries.size() - 1; i >= 0 && entries.get(i).first() >= floor; i--) {
            if (entries.get(i).covers(wanted)) {
                return entries.get(i).last();
            }
        }
        return 0;
    }

    /** Adds subscriptions under the next version, by which a partition can tell that its node's metadata lacks them. */
    public SubscriptionSets add(Map<String, String> wanted) {
        List<Entry> all = new ArrayList<>(entries);
        SortedMap<String, String> filters = new TreeMap<>(wanted);
        long first = version + 1;
        Entry newest = all.isEmpty() ? null : all.get(all.size() - 1);
        if (newest != null && newest.last() == version && newest.first() >= floor && newest.agreesWith(wanted)) {
            all.remove(all.size() - 1);
            filters.putAll(newest.filters());
            first = newest.first();
        }
        all.add(new Entry(first, version + 1, filters));
        Set<TopicFilter> stillRetired = new HashSet<>(retired);
        stillRetired.removeAll(TopicFilter.allOf(wanted));
        return new SubscriptionSets(version + 1, floor, all, stillRetired);
    }

    /** Supersedes all versions up to {@code current}. */
    public SubscriptionSets supersede(long current) {
        return new SubscriptionSets(current, current + 1, entries, retired);
    }

    /** For a copy of the group, which counts its own versions. */
    public SubscriptionSets copiedAt(long firstVersion) {
        return entries.size() < 2
                ? NONE
                : new SubscriptionSets(
                        firstVersion,
                        firstVersion + 1,
                        entries.stream()
                                .map(entry -> new Entry(0, 0, entry.filters()))
                                .toList(),
                        retired);
    }

    public SubscriptionSets retire(TopicFilter subscription) {
        Set<TopicFilter> all = new HashSet<>(retired);
        all.add(subscription);
        return new SubscriptionSets(version, floor, entries, all);
    }

    public SubscriptionSets remove(TopicFilter subscription) {
        List<Entry> rest = new ArrayList<>();
        for (Entry entry : entries) {
            SortedMap<String, String> filters = new TreeMap<>(entry.filters());
            filters.remove(subscription.topic(), subscription.filter());
            if (!filters.isEmpty()) {
                rest.add(new Entry(entry.first(), entry.last(), filters));
            }
        }
        Set<TopicFilter> stillRetired = new HashSet<>(retired);
        stillRetired.remove(subscription);
        return new SubscriptionSets(version, floor, rest, stillRetired);
    }

    /** Drops the sets that a later one contains, unless they are in use. */
    public SubscriptionSets compact(Predicate<Entry> inUse) {
        List<Entry> rest = new ArrayList<>(entries);
        rest.removeIf(entry ->
                entries.stream().anyMatch(later -> later.first() > entry.last() && later.covers(entry.filters()))
                        && (entry.first() < floor || !inUse.test(entry)));
        return new SubscriptionSets(version, floor, rest, retired);
    }
}
