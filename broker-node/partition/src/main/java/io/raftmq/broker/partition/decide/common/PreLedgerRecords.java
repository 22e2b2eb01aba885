package io.raftmq.broker.partition.decide.common;

import io.raftmq.broker.partition.format.LaneRecord;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.group.Segment;

/** Removes from a record what only ledgers need, for a cluster whose older nodes could not replay it. */
final class PreLedgerRecords {
    private PreLedgerRecords() {}

    static PartitionRecord of(PartitionRecord record) {
        if (record instanceof LedgerRecord.Dismiss r) {
            return new PartitionRecord.Ack(r.group(), r.ranges());
        } else if (record instanceof LedgerRecord.TrimForSpace r) {
            return r.trim();
        } else if (record instanceof LaneRecord.Advance r) {
            SegmentList way = new SegmentList();
            for (Segment segment : r.segments()) {
                way.add(
                        segment.count(),
                        segment.fate().disposition() == null ? segment.fate() : Segment.Fate.PASSED,
                        segment.lane());
            }
            return new LaneRecord.Advance(
                    r.group(), r.member(), r.priority(), r.invisibleMs(), r.laneInvisibleMs(), way.segments());
        }
        return record;
    }
}
