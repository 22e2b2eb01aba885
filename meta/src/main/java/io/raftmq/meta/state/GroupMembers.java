package io.raftmq.meta.state;

import io.raftmq.client.wire.proto.GroupMode;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.meta.model.ConsumerGroup;
import io.raftmq.meta.model.MetadataImage;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The live members of consumer groups, in the memory of the metadata group's leader. A new leader knows none of them
 * until each has subscribed again; for one session it therefore cannot say that a group has no other members, except
 * for groups that it saw being created.
 */
public final class GroupMembers {
    /** When a member was heard of last, and the version of the subscriptions it has. */
    private record Seen(long at, long version, @Nullable Boolean orderly) {}

    /** Stands for the members of a classic group, whose subscriptions are reported together. */
    static final String ALL_CLASSIC = "";

    private static final int MAX_DEPARTED_USES = 1_000;

    private final long sessionMs;
    private long leaderSince;
    private final Set<String> seenCreated = new HashSet<>();
    private final Map<String, TreeMap<String, Seen>> lastSeen = new HashMap<>();
    /** Who said goodbye while this leader was new, by group. */
    private final Map<String, Set<String>> departed = new HashMap<>();

    /** The marks of copies that no member has joined, where the feature level does not allow storing them. */
    private final Map<String, String> copies = new HashMap<>();

    /** Of classic groups, as reported with their members. */
    private final Map<String, List<String>> conflicts = new HashMap<>();

    private final Map<String, SubscriptionUse> uses = new LinkedHashMap<>(16, 0.75f, true);
    /** A group without an entry in {@link #uses} may have used its subscriptions until then. */
    private long usesKnownSince;

    GroupMembers(long sessionMs, long now) {
        this.sessionMs = sessionMs;
        this.leaderSince = now;
        this.usesKnownSince = now;
    }

    /** The group came to be under this leader. */
    void created(String group, long now) {
        if (now - leaderSince < sessionMs) {
            seenCreated.add(group);
        }
    }

    void copied(String group, String mark) {
        copies.put(group, mark);
    }

    @Nullable
    String copyOf(String group) {
        return copies.get(group);
    }

    /** @param orderly null if the member does not say */
    void seen(String group, String member, long version, @Nullable Boolean orderly, long now) {
        copies.remove(group);
        lastSeen.computeIfAbsent(group, name -> new TreeMap<>()).put(member, new Seen(now, version, orderly));
        Set<String> gone = departed.get(group);
        if (gone != null) {
            gone.remove(member);
        }
    }

    /** Replaces all members of a classic group. */
    void reported(String group, List<String> members, List<String> theirConflicts, long version, long now) {
        lastSeen.remove(group);
        members.forEach(member -> seen(group, member, version, null, now));
        conflicts.put(group, List.copyOf(theirConflicts));
    }

    long sessionMs() {
        return sessionMs;
    }

    /** The subscriptions of the group's live members. */
    SubscriptionUse use(String group, long now) {
        SubscriptionUse use = uses.computeIfAbsent(group, name -> new SubscriptionUse(usesKnownSince));
        Map<String, Seen> members = lastSeen.getOrDefault(group, new TreeMap<>());
        Predicate<@Nullable Seen> live = seen -> seen != null && now - seen.at() < sessionMs;
        use.retainMembers(member ->
                member.equals(ALL_CLASSIC) ? members.values().stream().anyMatch(live) : live.test(members.get(member)));
        return use;
    }

    /** By group, of those with live or recent members. */
    Map<String, SubscriptionUse> uses() {
        return Collections.unmodifiableMap(uses);
    }

    List<String> conflicts(String group) {
        return lastSeen.containsKey(group) ? conflicts.getOrDefault(group, List.of()) : List.of();
    }

    void left(String group, String member, long now) {
        use(group, now).leave(member, now);
        TreeMap<String, Seen> members = lastSeen.get(group);
        if (members != null && members.remove(member) != null && members.isEmpty()) {
            lastSeen.remove(group);
        }
        if (unsureForMs(group, now) > 0) {
            departed.computeIfAbsent(group, name -> new HashSet<>()).add(member);
        }
    }

    void forget(String group) {
        uses.remove(group);
        copies.remove(group);
        lastSeen.remove(group);
        seenCreated.remove(group);
        departed.remove(group);
    }

    /** The groups that may have live members. */
    Set<String> groups() {
        return Collections.unmodifiableSet(lastSeen.keySet());
    }

    /** The members seen within a session. */
    SortedSet<String> live(String group, long now) {
        return live(group, now, seen -> true);
    }

    /** Those of them with a subscription version in this range. */
    SortedSet<String> live(String group, long firstVersion, long lastVersion, long now) {
        return live(group, now, seen -> seen.version() >= firstVersion && seen.version() <= lastVersion);
    }

    /** The live members that are not superseded. */
    SortedSet<String> current(ConsumerGroup group, long now) {
        return live(group.name(), group.sets().floor(), group.version(), now);
    }

    /** Those of at least that version that stated this value of {@code orderly}. */
    SortedSet<String> liveWithOrderly(String group, long version, boolean orderly, long now) {
        return live(group, now, seen -> seen.version() >= version && Objects.equals(seen.orderly(), orderly));
    }

    private SortedSet<String> live(String group, long now, Predicate<Seen> wanted) {
        TreeSet<String> live = new TreeSet<>();
        lastSeen.getOrDefault(group, new TreeMap<>()).forEach((member, seen) -> {
            if (now - seen.at() < sessionMs && wanted.test(seen)) {
                live.add(member);
            }
        });
        return live;
    }

    /** Whether this leader has heard nothing of the member, and is too new to conclude anything from that. */
    boolean mayLive(String group, String member, long now) {
        return unsureForMs(group, now) > 0
                && !lastSeen.getOrDefault(group, new TreeMap<>()).containsKey(member)
                && !departed.getOrDefault(group, Set.of()).contains(member);
    }

    /** Milliseconds until this leader surely knows all live members of the group; 0 if it does. */
    int unsureForMs(String group, long now) {
        return seenCreated.contains(group) ? 0 : (int) Math.max(0, leaderSince + sessionMs - now);
    }

    void measure(MetadataImage image, LimitUsage usage) {
        lastSeen.forEach((name, members) -> {
            ConsumerGroup group = image.groups().get(name);
            if (group != null && group.mode() == GroupMode.BROADCAST && !group.classic()) {
                usage.add(Limit.BROADCAST_MEMBERS, members.size(), Bounds.MAX_BROADCAST_MEMBERS, () -> "group " + name);
            } else {
                usage.add(Limit.MEMBERS, members.size(), Bounds.MAX_MEMBERS_PER_GROUP, () -> "group " + name);
            }
        });
    }

    /** Drops what is too old to matter. */
    void expire(long now) {
        lastSeen.values().forEach(members -> members.values().removeIf(seen -> now - seen.at() >= sessionMs));
        lastSeen.values().removeIf(Map::isEmpty);
        conflicts.keySet().retainAll(lastSeen.keySet());
        for (Iterator<String> oldest = uses.keySet().iterator(); uses.size() > lastSeen.size() + MAX_DEPARTED_USES; ) {
            if (!lastSeen.containsKey(oldest.next())) {
                oldest.remove();
                usesKnownSince = now;
            }
        }
        if (now - leaderSince >= sessionMs) {
            seenCreated.clear();
            departed.clear();
        }
    }

    /** The leader itself stood still that long. */
    void forgive(long pausedMs) {
        leaderSince += pausedMs;
        usesKnownSince += pausedMs;
        uses.values().forEach(use -> use.forgive(pausedMs));
        lastSeen.values()
                .forEach(members -> members.replaceAll(
                        (member, seen) -> new Seen(seen.at() + pausedMs, seen.version(), seen.orderly())));
    }
}
