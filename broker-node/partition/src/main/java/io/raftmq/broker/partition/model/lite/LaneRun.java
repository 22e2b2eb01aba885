package io.raftmq.broker.partition.model.lite;

import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.client.wire.BatchTraits;
import java.util.ArrayList;
import java.util.List;

/** Consecutive offsets of one lane. Lane 0 stands for messages without a message group. */
public record LaneRun(long lane, long first, int count) {
    public long end() {
        return first + count;
    }

    public OffsetRange range() {
        return new OffsetRange(first, count);
    }

    /** How many of its offsets are in [from, to). */
    public long overlap(long from, long to) {
        return Math.max(0, Math.min(to, end()) - Math.max(from, first));
    }

    /** Splits a batch into runs. */
    public static List<LaneRun> of(long baseOffset, int count, BatchTraits traits) {
        List<LaneRun> runs = new ArrayList<>();
        int slot = 0;
        while (slot < count) {
            int first = slot++;
            long lane = traits.get(first).lane();
            while (slot < count && traits.get(slot).lane() == lane) {
                slot++;
            }
            runs.add(new LaneRun(lane, baseOffset + first, slot - first));
        }
        return runs;
    }
}
