package io.raftmq.broker.partition.model.group;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where those of a group's outstanding messages lie that outlive their place in the queue: retention passed them, or they
 * came back from the dead letter queue or were redelivered with a time to live. None of them expires. Disjoint parts, by offset; no more than the group has messages outstanding.
 * A group that has spilled retries stores new parts with them, outside memory.
 */
final class KeptTable {
    private final TreeMap<Long, Kept> byOffset = new TreeMap<>();

    private final SpilledTable spilled;

    KeptTable(SpilledTable spilled) {
        this.spilled = spilled;
    }

    KeptTable copy(SpilledTable spilledCopy) {
        KeptTable copy = new KeptTable(spilledCopy);
        copy.byOffset.putAll(byOffset);
        return copy;
    }

    /** The part that holds {@code offset}, or null. */
    @Nullable
    Kept floor(long offset) {
        Kept resident = residentFloor(offset);
        List<Kept> stored = resident == null ? spilled.places(offset, offset + 1) : List.of();
        return stored.isEmpty() ? resident : stored.get(0);
    }

    private @Nullable Kept residentFloor(long offset) {
        Map.Entry<Long, Kept> floor = byOffset.floorEntry(offset);
        return floor == null || floor.getValue().end() <= offset ? null : floor.getValue();
    }

    /** The parts that overlap [from, to), whole and by offset. */
    List<Kept> overlapping(long from, long to) {
        List<Kept> parts = residentOverlapping(from, to);
        if (parts.addAll(spilled.places(from, to))) {
            parts.sort(Comparator.comparingLong(Kept::first));
        }
        return parts;
    }

    private List<Kept> residentOverlapping(long from, long to) {
        Kept reaching = residentFloor(from);
        return new ArrayList<>(byOffset.subMap(reaching == null ? from : reaching.first(), true, to, false)
                .values());
    }

    /** Adds a part that overlaps none. */
    void add(Kept part, ConsumerGroup of, KeptChanges changes) {
        if (spilled.isEmpty()) {
            put(part, of, changes);
        } else {
            spilled.add(part);
        }
    }

    /** Adds a resident part that overlaps none. */
    void put(Kept part, ConsumerGroup of, KeptChanges changes) {
        byOffset.put(part.first(), part);
        changes.keptPut(of, part);
    }

    /** Removes what lies in [from, to), and answers it; parts that reach beyond keep their rest. */
    List<Kept> cut(long from, long to, ConsumerGroup of, KeptChanges changes) {
        if (from >= to || (byOffset.isEmpty() && spilled.counts().places() == 0)) {
            return List.of();
        }
        List<Kept> hit = residentOverlapping(from, to);
        List<Kept> parts = new ArrayList<>(spilled.cutPlaces(from, to));
        for (Kept part : hit) {
            byOffset.remove(part.first());
            if (part.first() < from) {
                put(part.part(part.first(), from), of, changes);
            } else {
                changes.keptRemoved(of, part.first());
            }
            if (part.end() > to) {
                put(part.part(to, part.end()), of, changes);
            }
            parts.add(part.part(from, to));
        }
        return parts;
    }
}
