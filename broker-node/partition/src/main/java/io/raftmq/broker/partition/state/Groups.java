package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.broadcast.MemberOffset;
import io.raftmq.broker.partition.model.group.CommittedOffset;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.DormantGroup;
import io.raftmq.broker.partition.model.group.GroupChanges;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The consumer groups of a partition: either the applied ones, which are resident or {@linkplain DormantGroups dormant}, or a leader's
 * view. The view copies an applied group when it is first asked for it, and the copy runs ahead by what is in flight.
 */
public final class Groups {
    private static final class Slot {
        final ConsumerGroup group;
        /** The last entry that may have changed a copy. */
        long ordinal;

        long usedMs;
        long checks;

        Slot(ConsumerGroup group) {
            this.group = group;
        }
    }

    private final @Nullable Groups applied;
    private final DormantGroups dormant;
    private final PartitionHead appliedHead;
    private final Map<Integer, Slot> byNumber = new TreeMap<>();
    private final Map<String, Slot> byName = new HashMap<>();
    /** The entry with which the view deleted each group. */
    private final Map<Integer, Long> deleted = new LinkedHashMap<>();

    /** The applied groups that may have changed since {@link StateInvariants} last saw them; null if it does not run. */
    private final @Nullable Set<Slot> unchecked;

    final SpillRows spillRows;
    final LiteCursors liteCursors;
    private @Nullable DormancyReplay replay;
    private int size;
    private long ordinal = -1;
    private long appliedOrdinal = -1;

    /** The applied groups, none of them resident yet. */
    Groups(StateOverlay state, DormantGroups dormant, PartitionHead head) {
        spillRows = new SpillRows(state);
        liteCursors = new LiteCursors(state);
        applied = null;
        unchecked = StateInvariants.ENABLED ? new LinkedHashSet<>() : null;
        this.dormant = dormant;
        appliedHead = head;
        size = dormant.size();
    }

    /** A leader's own. */
    Groups(Groups applied, StateOverlay state) {
        spillRows = new SpillRows(state);
        liteCursors = new LiteCursors(state);
        this.applied = applied;
        unchecked = null;
        dormant = applied.dormant;
        appliedHead = applied.appliedHead;
        size = applied.size;
    }

    /** Dormant groups included. */
    public int size() {
        return size;
    }

    /** As applied, also in a view. */
    public DormantGroups dormant() {
        return dormant;
    }

    /** The group of that name; {@code logStart} is where a copy's messages begin. A dormant group stays dormant. */
    public @Nullable ConsumerGroup find(String name, long logStart) {
        Slot own = byName.get(name);
        if (own != null) {
            return touched(own);
        }
        if (applied != null) {
            return copied(applied.find(name, logStart), logStart);
        }
        DormantGroup summary = dormant.find(name);
        return summary == null ? null : read(summary);
    }

    /** The same by number. During replay this makes a dormant group resident, so that it can be changed. */
    public @Nullable ConsumerGroup find(int number, long logStart) {
        Slot own = byNumber.get(number);
        if (own != null) {
            return touched(own);
        }
        if (applied != null) {
            return copied(applied.find(number, logStart), logStart);
        }
        DormantGroup summary = dormant.find(number);
        if (summary != null && replay != null) {
            replay.wake(summary);
            return resident(number);
        }
        return summary == null ? null : read(summary);
    }

    /** As {@link #find(String, long)}, for a client's request. */
    public @Nullable ConsumerGroup use(String name, long logStart, long timeMs) {
        ConsumerGroup group = find(name, logStart);
        Slot own = byName.get(name);
        if (own != null) {
            own.usedMs = timeMs;
        }
        return group;
    }

    /** The time of the last {@link #use}, or 0. */
    public long usedMs(ConsumerGroup group) {
        Slot own = byName.get(group.name());
        return own == null ? 0 : own.usedMs;
    }

    /** -1 if there is no such group. Neither loads nor copies it. */
    public long subscriptionVersion(String name) {
        Slot slot = byName.get(name);
        if (slot == null && applied != null) {
            slot = applied.byName.get(name);
        }
        if (slot != null) {
            return deleted.containsKey(slot.group.number()) ? -1 : slot.group.subscriptionVersion();
        }
        DormantGroup summary = dormant.find(name);
        return summary == null || deleted.containsKey(summary.number()) ? -1 : summary.subscriptionVersion();
    }

    /** A dormant group as it would be if it had stayed resident. Only for reading. */
    public ConsumerGroup read(DormantGroup summary) {
        ConsumerGroup group = dormant.load(summary).group();
        group.spilled().attach(applied == null ? spillRows : applied.spillRows);
        if (group.cursor() != ConsumerGroup.NOT_STARTED && !DeadLetterNames.isReader(group.name())) {
            // Its outstanding messages were kept before the eviction, so a trim moves only the cursor.
            group.restore(group.subscriptionVersion(), Math.max(group.cursor(), appliedHead.logStart()));
        }
        CommittedOffset committed = summary.committed();
        if (committed != null) {
            group.restore(committed, group.committedMs());
        }
        return group;
    }

    /** The groups held here: the resident ones, or those a leader has copied. */
    public Collection<ConsumerGroup> held() {
        if (unchecked != null) {
            unchecked.addAll(byNumber.values());
        }
        return byNumber.values().stream().map(slot -> slot.group).toList();
    }

    /** All that are in memory, for reading: the leader's own copies where it has any, else the resident ones. */
    public List<ConsumerGroup> all() {
        List<ConsumerGroup> all = new ArrayList<>(byNumber.size());
        byNumber.values().forEach(slot -> all.add(slot.group));
        if (applied != null) {
            applied.byNumber.forEach((number, slot) -> {
                if (!hides(number)) {
                    all.add(slot.group);
                }
            });
        }
        return all;
    }

    /** The names of all applied groups, sorted. */
    public List<String> names() {
        return names("");
    }

    /** Those with a prefix. */
    public List<String> names(String prefix) {
        Set<String> names = new TreeSet<>();
        all().stream()
                .map(ConsumerGroup::name)
                .filter(name -> name.startsWith(prefix))
                .forEach(names::add);
        dormant.scan(prefix, group -> {
            boolean matches = group.name().startsWith(prefix);
            if (matches) {
                names.add(group.name());
            }
            return matches;
        });
        return new ArrayList<>(names);
    }

    /** Those that read the dead letters of a group, for change. */
    List<ConsumerGroup> readersOf(String queue, long logStart) {
        return names(DeadLetterNames.readersPrefix(queue)).stream()
                .map(name -> find(name, logStart))
                .filter(Objects::nonNull)
                .map(ConsumerGroup::number)
                .sorted()
                .map(number -> Objects.requireNonNull(find(number, logStart)))
                .toList();
    }

    /** Empty unless the group is dormant. */
    SortedMap<String, MemberOffset> dormantMembers(int number) {
        DormantGroup summary = byNumber.containsKey(number) ? null : dormant.find(number);
        return summary == null || summary.members() == 0
                ? Collections.emptySortedMap()
                : dormant.load(summary).members();
    }

    public boolean isView() {
        return applied != null;
    }

    /** Whether the view has copied or deleted the group. */
    boolean hides(int number) {
        return byNumber.containsKey(number) || deleted.containsKey(number);
    }

    @Nullable
    ConsumerGroup resident(int number) {
        Slot own = byNumber.get(number);
        return own == null ? null : own.group;
    }

    /** Set while a record is replayed. */
    void wakeWith(@Nullable DormancyReplay current) {
        replay = current;
    }

    void entry(long entryOrdinal) {
        ordinal = entryOrdinal;
    }

    void applied(long entryOrdinal) {
        appliedOrdinal = entryOrdinal;
        if (!deleted.isEmpty()) {
            deleted.values().removeIf(entry -> entry <= entryOrdinal);
        }
    }

    /** Drops the view's copies of dormant groups, except those that an entry in flight may have changed. */
    void dropCopies() {
        for (Slot slot : List.copyOf(byNumber.values())) {
            if (applied != null && slot.ordinal <= appliedOrdinal && applied.resident(slot.group.number()) == null) {
                unload(slot.group);
            }
        }
    }

    void add(ConsumerGroup group) {
        put(group);
        size++;
    }

    void remove(ConsumerGroup group) {
        unload(group);
        size--;
        if (applied != null) {
            deleted.put(group.number(), ordinal);
        }
    }

    void put(ConsumerGroup group) {
        group.spilled().attach(spillRows);
        group.attach(liteCursors);
        Slot slot = new Slot(group);
        touched(slot);
        byNumber.put(group.number(), slot);
        byName.put(group.name(), slot);
    }

    void unload(ConsumerGroup group) {
        Slot slot = byNumber.remove(group.number());
        if (unchecked != null) {
            unchecked.remove(slot);
        }
        byName.remove(group.name());
    }

    /** Passes each resident group that was handed out since the last call, with the number of times it was passed before. */
    void takeUnchecked(ObjLongConsumer<ConsumerGroup> check) {
        if (unchecked != null && !unchecked.isEmpty()) {
            for (Iterator<Slot> slots = unchecked.iterator(); slots.hasNext(); slots.remove()) {
                Slot slot = slots.next();
                check.accept(slot.group, slot.checks++);
            }
        }
    }

    private ConsumerGroup touched(Slot slot) {
        if (unchecked != null) {
            unchecked.add(slot);
        }
        slot.ordinal = ordinal;
        return slot.group;
    }

    private @Nullable ConsumerGroup copied(@Nullable ConsumerGroup original, long logStart) {
        if (original == null || deleted.containsKey(original.number())) {
            return null;
        }
        ConsumerGroup copy = original.copy();
        put(copy);
        if (!DeadLetterNames.isReader(copy.name())) {
            copy.clipTo(logStart, GroupChanges.NONE);
        }
        return copy;
    }
}
