package io.raftmq.broker.partition.model.tier;

import java.util.List;

/** Consecutive Raft indexes, both ends included. */
public record EntryRange(long first, long last) {
    public boolean contains(long index) {
        return index >= first && index <= last;
    }

    /** Adds a higher index to ascending ranges. */
    public static void append(List<EntryRange> ranges, long index) {
        int end = ranges.size() - 1;
        if (end >= 0 && ranges.get(end).last == index - 1) {
            ranges.set(end, new EntryRange(ranges.get(end).first, index));
        } else {
            ranges.add(new EntryRange(index, index));
        }
    }
}
