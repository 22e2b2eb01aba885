package io.raftmq.store.commitlog.index;

import io.raftmq.store.GroupId;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.commitlog.segment.Segment;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Whose entries the oldest segments hold. Space comes back by whole segments: who lets go of just these gets it back at once,
 * where as many entries from everywhere would leave holes that are emptied by moving what is between them.
 */
public final class OldestSegments {
    /** So many segments are looked up at a time: all at once would take heap for each pair of group and segment. */
    private static final int WINDOW = 128;

    private final List<Front> fronts = new ArrayList<>();

    /** @param spare what each group can let go of */
    public OldestSegments(Iterable<GroupIndex> groups, Map<GroupId, SpareEntries> spare) {
        for (GroupIndex index : groups) {
            SpareEntries entries = spare.get(index.group());
            if (entries != null) {
                fronts.add(new Front(index, entries));
            }
        }
    }

    /**
     * The index behind the last spare entry that each group has in the oldest segments, of as many segments as it takes to get so
     * many bytes back; fewer if there are no more. Groups that have nothing there are not named; segments that are still written
     * to do not count.
     *
     * @param byAge segments, the oldest first
     */
    public Map<GroupId, Long> ends(long bytes, Iterable<Segment> byAge) {
        Map<GroupId, Long> ends = new HashMap<>();
        List<Segment> settled = new ArrayList<>();
        byAge.forEach(settled::add);
        settled.removeIf(segment -> !segment.isSettled());
        long sum = 0;
        for (int i = 0; i < settled.size() && sum < bytes; i++) {
            if (i % WINDOW == 0) {
                long[] starts = settled.subList(i, Math.min(i + WINDOW, settled.size())).stream()
                        .mapToLong(Segment::start)
                        .toArray();
                fronts.forEach(front -> front.endsInWindow = front.index.endsIn(starts));
            }
            sum += advancePast(i % WINDOW, ends);
        }
        return ends;
    }

    /** @param segment its position in the window */
    private long advancePast(int segment, Map<GroupId, Long> ends) {
        long sum = 0;
        for (Front front : fronts) {
            if (front.endsInWindow[segment] > 0) {
                sum += front.advanceTo(front.endsInWindow[segment]);
                ends.put(front.index.group(), front.end);
            }
        }
        return sum;
    }

    /** How far a group is to let go. */
    private static final class Front {
        final GroupIndex index;
        private final SpareEntries spare;
        long[] endsInWindow = {};
        long end;

        Front(GroupIndex index, SpareEntries spare) {
            this.index = index;
            this.spare = spare;
        }

        /** Returns the bytes that this gives back, in whichever segments they lie. */
        long advanceTo(long endInSegment) {
            long from = end;
            end = Math.max(end, Math.min(spare.end(), endInSegment));
            return index.bytes(from, Math.min(end, spare.pinnedFirst()))
                    + index.bytes(Math.max(from, spare.pinnedEnd()), end);
        }
    }
}
