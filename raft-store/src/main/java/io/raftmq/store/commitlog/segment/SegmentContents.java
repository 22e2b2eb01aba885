package io.raftmq.store.commitlog.segment;

import io.raftmq.store.GroupId;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a segment says of each group that has a record in it. */
public final class SegmentContents {
    private final Map<GroupId, GroupContents> groups = new TreeMap<>();

    /** The same, for the lookup that each append makes. */
    private final Map<GroupId, GroupContents> hashed = new HashMap<>();
    /** Damage that could be any group's; null if there is none. */
    private @Nullable String damage;

    public GroupContents of(GroupId group) {
        GroupContents contents = hashed.get(group);
        if (contents == null) {
            contents = new GroupContents();
            hashed.put(group, contents);
            groups.put(group, contents);
        }
        return contents;
    }

    /** In a fixed order, so that the same contents make the same sidecar. */
    public Map<GroupId, GroupContents> groups() {
        return groups;
    }

    /** How many entries were retained when it ended. */
    long entries() {
        return runs().mapToLong(ContentRun::count).sum();
    }

    /** The bytes of their records. */
    public long entryBytes() {
        return runs().mapToLong(run -> run.table.bytes(run.count())).sum();
    }

    private Stream<ContentRun> runs() {
        return groups.values().stream().flatMap(group -> group.runs.stream());
    }

    void damage(String why) {
        if (damage == null) {
            damage = why;
        }
    }

    public @Nullable String damage() {
        return damage;
    }
}
