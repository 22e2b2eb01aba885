package io.raftmq.broker.partition.decide.common;

import io.raftmq.broker.partition.model.group.Segment;
import io.raftmq.broker.partition.model.group.Segment.Fate;
import java.util.ArrayList;
import java.util.List;

/** The way of a cursor as it is planned: equal neighbours are one segment. */
public final class SegmentList {
    private final List<Segment> segments = new ArrayList<>();
    private long length;

    public void add(long count, Fate fate) {
        add(count, fate, 0);
    }

    public void add(long count, Fate fate, long lane) {
        if (count == 0) {
            return;
        }
        length += count;
        int last = segments.size() - 1;
        if (last >= 0 && segments.get(last).fate() == fate && segments.get(last).lane() == lane) {
            segments.set(last, new Segment(segments.get(last).count() + count, fate, lane));
        } else {
            segments.add(new Segment(count, fate, lane));
        }
    }

    public List<Segment> segments() {
        return segments;
    }

    /** Messages gone over. */
    public long length() {
        return length;
    }

    public boolean isEmpty() {
        return segments.isEmpty();
    }

    /** Whether all are delivered, and none of a lane. */
    public boolean isPlain() {
        return segments.size() == 1 && segments.get(0).equals(Segment.of(length, Fate.LEASED));
    }
}
