package io.raftmq.store.commitlog.index;

import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.segment.DamageReasons;
import java.util.Collection;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The indexes of all groups. Thread-safe. */
public final class Groups {
    private final Map<GroupId, GroupIndex> indexes = new ConcurrentHashMap<>();
    /** The groups whose index somebody may write to. Guarded by this. */
    private final Set<GroupId> acquired = new HashSet<>();
    /** Damage that could be any group's, known or not; null if there is none. */
    private volatile @Nullable String damage;

    public GroupIndex of(GroupId group) {
        return indexes.computeIfAbsent(group, this::created);
    }

    /** As {@link #of}; the index is kept until {@link #release}, even while it is blank. */
    public synchronized GroupIndex acquire(GroupId group) {
        acquired.add(group);
        return of(group);
    }

    public synchronized void release(GroupId group) {
        acquired.remove(group);
        forgetIfUnused(group);
    }

    /** Not while every new group counts as damaged: there the blank index records that this one was erased since. */
    public synchronized void forgetIfUnused(GroupId group) {
        if (damage == null && !acquired.contains(group)) {
            indexes.computeIfPresent(group, (id, index) -> index.isBlank() ? null : index);
        }
    }

    public Collection<GroupIndex> all() {
        return indexes.values();
    }

    public @Nullable GroupIndex find(GroupId group) {
        return indexes.get(group);
    }

    /** Every group is damaged, and so is each that is heard of later, until it is erased. */
    public void damage(String why) {
        damage = why;
        indexes.values().forEach(index -> index.damage(why));
    }

    public boolean hasPermanentDamage() {
        return damage != null || damaged().values().stream().anyMatch(DamageReasons::isPermanent);
    }

    public void forgetDamage() {
        damage = null;
        indexes.values().forEach(GroupIndex::forgetDamage);
    }

    public Map<GroupId, String> damaged() {
        Map<GroupId, String> reasons = new TreeMap<>();
        for (GroupIndex index : indexes.values()) {
            String why = index.damage();
            if (why != null) {
                reasons.put(index.group(), why);
            }
        }
        return reasons;
    }

    public Optional<String> damage(GroupId group) {
        return Optional.ofNullable(indexes.get(group)).map(GroupIndex::damage);
    }

    private GroupIndex created(GroupId group) {
        GroupIndex index = new GroupIndex(group);
        String why = damage;
        if (why != null) {
            index.damage(why);
        }
        return index;
    }
}
