package io.raftmq.broker.partition.model.broadcast;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The members of all broadcast groups of a partition. Either the applied ones, or a leader's own, which takes a copy of a
 * group's members the first time it is asked for them; from then on both are kept, the leader's running ahead.
 */
public final class MemberOffsets {
    /** A member of a group. */
    public record Member(int group, String name) {}

    private final @Nullable MemberOffsets applied;
    private final Map<Integer, TreeMap<String, MemberOffset>> byGroup = new HashMap<>();
    /** How many members of each group in {@link #byGroup} are at each offset, since every commit asks for the slowest. */
    private final Map<Integer, TreeMap<Long, Integer>> atOffset = new HashMap<>();

    private IntFunction<SortedMap<String, MemberOffset>> dormant = group -> Collections.emptySortedMap();

    /** The applied ones, none yet. */
    public MemberOffsets() {
        applied = null;
    }

    private MemberOffsets(MemberOffsets applied) {
        this.applied = applied;
    }

    /** A leader's own, on top of these. */
    public MemberOffsets ahead() {
        return new MemberOffsets(this);
    }

    /** Says where the members of groups that are not in memory are read. */
    public void attach(IntFunction<SortedMap<String, MemberOffset>> ofDormant) {
        dormant = ofDormant;
    }

    /** Drops a leader's copies of all other groups. */
    public void retainCopies(Predicate<Integer> groups) {
        byGroup.keySet().removeIf(groups.negate());
        atOffset.keySet().retainAll(byGroup.keySet());
    }

    /** The members of a group, by name. */
    public SortedMap<String, MemberOffset> of(int group) {
        return Collections.unmodifiableSortedMap(members(group));
    }

    /** How many members of the group are in memory. */
    public int resident(int group) {
        TreeMap<String, MemberOffset> own = byGroup.get(group);
        if (own != null) {
            return own.size();
        }
        return applied == null ? 0 : applied.resident(group);
    }

    /** The lowest offset of any member; -1 if there is none. */
    public long slowest(int group) {
        if (byGroup.containsKey(group)) {
            TreeMap<Long, Integer> counts = atOffset.get(group);
            return counts == null || counts.isEmpty() ? -1 : counts.firstKey();
        }
        return applied != null
                ? applied.slowest(group)
                : members(group).values().stream()
                        .mapToLong(MemberOffset::offset)
                        .min()
                        .orElse(-1);
    }

    public @Nullable MemberOffset find(int group, String member) {
        return members(group).get(member);
    }

    /** Members of which nothing was heard since {@code beforeMs}, at most {@code most}. */
    public List<Member> idle(long beforeMs, int most) {
        List<Member> idle = new ArrayList<>();
        for (Map.Entry<Integer, TreeMap<String, MemberOffset>> group : byGroup.entrySet()) {
            for (Map.Entry<String, MemberOffset> member : group.getValue().entrySet()) {
                if (idle.size() < most && member.getValue().lastMs() < beforeMs) {
                    idle.add(new Member(group.getKey(), member.getKey()));
                }
            }
        }
        return idle;
    }

    /** A member's offset is this from now on. */
    public void put(int group, String member, MemberOffset offset, MemberChanges changes) {
        count(group, own(group).put(member, offset), -1);
        count(group, offset, 1);
        changes.memberPut(group, member, offset);
    }

    /** Every member of the group goes on at {@code offset}, and what they commit of before is refused. */
    public void reset(int group, long offset, MemberChanges changes) {
        own(group).replaceAll((name, member) -> {
            MemberOffset moved = new MemberOffset(offset, member.resets() + 1, member.lastMs(), "");
            count(group, member, -1);
            count(group, moved, 1);
            changes.memberPut(group, name, moved);
            return moved;
        });
    }

    public void remove(int group, String member, MemberChanges changes) {
        MemberOffset removed = own(group).remove(member);
        if (removed != null) {
            count(group, removed, -1);
            changes.memberRemoved(group, member);
        }
    }

    /** The group is gone. */
    public void removeAll(int group, MemberChanges changes) {
        if (!members(group).isEmpty()) {
            changes.membersRemoved(group);
        }
        atOffset.remove(group);
        if (applied == null) {
            byGroup.remove(group);
        } else {
            byGroup.put(group, new TreeMap<>()); // hides those that are still applied
        }
    }

    private SortedMap<String, MemberOffset> members(int group) {
        TreeMap<String, MemberOffset> own = byGroup.get(group);
        if (own != null) {
            return own;
        }
        return applied == null ? dormant.apply(group) : applied.members(group);
    }

    private Map<String, MemberOffset> own(int group) {
        return byGroup.computeIfAbsent(group, number -> {
            TreeMap<String, MemberOffset> copy =
                    applied == null ? new TreeMap<>() : new TreeMap<>(applied.members(number));
            copy.values().forEach(member -> count(number, member, 1));
            return copy;
        });
    }

    private void count(int group, @Nullable MemberOffset member, int change) {
        if (member != null) {
            TreeMap<Long, Integer> counts = atOffset.computeIfAbsent(group, number -> new TreeMap<>());
            counts.merge(member.offset(), change, Integer::sum);
            counts.remove(member.offset(), 0);
        }
    }
}
