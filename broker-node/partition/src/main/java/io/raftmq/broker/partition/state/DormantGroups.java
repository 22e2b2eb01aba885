package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.layout.DormantLayout;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.DormantGroup;
import io.raftmq.broker.partition.model.ledger.Ledger;
import io.raftmq.store.StateReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The applied groups that are on disk only. A partition that has none never reads their index. */
public final class DormantGroups {
    private static final int CACHED = 256;

    /** All that a group has in memory. The ledger is as of the eviction. */
    record Loaded(
            ConsumerGroup group,
            SortedMap<String, MemberOffset> members,
            @Nullable Ledger ledger) {}

    private final StateReader stored;
    private final StateOverlay index;
    /** Groups that the current batch evicted, whose rows cannot be read yet. */
    private final Map<Integer, Loaded> uncommitted = new HashMap<>();

    private final Map<Integer, Loaded> cache = new LinkedHashMap<>(16, 0.75f, true);
    private int size;
    private long deadLetters;

    DormantGroups(StateReader stored, StateOverlay index) {
        this.stored = stored;
        this.index = index;
    }

    /** Counts the stored groups, and returns their numbers. */
    Set<Integer> open() {
        Set<Integer> numbers = new HashSet<>();
        scanIndex("", group -> {
            count(group, 1);
            numbers.add(group.number());
            return true;
        });
        return numbers;
    }

    public int size() {
        return size;
    }

    public long deadLetters() {
        return deadLetters;
    }

    public @Nullable DormantGroup find(String name) {
        if (size == 0) {
            return null;
        }
        byte[] key = DormantLayout.summaryKey(name);
        byte[] value = index.get(key);
        return value == null ? null : DormantLayout.summary(key, value);
    }

    @Nullable
    DormantGroup find(int number) {
        byte[] name = size == 0 ? null : index.get(DormantLayout.nameKey(number));
        return name == null ? null : find(new String(name, StandardCharsets.UTF_8));
    }

    /** Visits the groups in order from a name on, until the visitor returns false. */
    public void scan(String from, Predicate<DormantGroup> visitor) {
        if (size > 0) {
            scanIndex(from, visitor);
        }
    }

    public void forEach(Consumer<DormantGroup> visitor) {
        scan("", group -> {
            visitor.accept(group);
            return true;
        });
    }

    public List<DormantGroup> matching(Predicate<DormantGroup> wanted) {
        List<DormantGroup> found = new ArrayList<>();
        scan("", group -> !wanted.test(group) || found.add(group));
        return found;
    }

    /** What replay has written can be read now. */
    public void committed() {
        uncommitted.clear();
    }

    Loaded load(DormantGroup group) {
        Loaded loaded = uncommitted.get(group.number());
        if (loaded == null) {
            loaded = cache.computeIfAbsent(group.number(), new StateLoader(stored)::group);
            if (cache.size() > CACHED) {
                cache.remove(cache.keySet().iterator().next());
            }
        }
        return loaded;
    }

    void add(DormantGroup group, Loaded loaded) {
        update(group);
        index.put(DormantLayout.nameKey(group.number()), group.name().getBytes(StandardCharsets.UTF_8));
        uncommitted.put(group.number(), loaded);
        count(group, 1);
    }

    void update(DormantGroup group) {
        index.put(DormantLayout.summaryKey(group.name()), DormantLayout.value(group));
    }

    void remove(DormantGroup group) {
        index.delete(DormantLayout.summaryKey(group.name()));
        index.delete(DormantLayout.nameKey(group.number()));
        uncommitted.remove(group.number());
        cache.remove(group.number());
        count(group, -1);
    }

    private void scanIndex(String from, Predicate<DormantGroup> visitor) {
        index.scan(
                DormantLayout.summaryKey(from),
                DormantLayout.summariesEnd(),
                (key, value) -> visitor.test(DormantLayout.summary(key, value)));
    }

    private void count(DormantGroup group, int sign) {
        size += sign;
        deadLetters += sign * group.deadLetters();
    }
}
