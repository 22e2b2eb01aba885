package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LaneRecord.Advance;
import io.raftmq.broker.partition.format.LaneRecord.DeferAck;
import io.raftmq.broker.partition.format.LaneRecord.Expire;
import io.raftmq.broker.partition.format.LedgerRecord;
import io.raftmq.broker.partition.format.PartitionRecord.Ack;
import io.raftmq.broker.partition.format.PartitionRecord.ChangeVisibility;
import io.raftmq.broker.partition.format.PartitionRecord.Fail;
import io.raftmq.broker.partition.format.PartitionRecord.Lease;
import io.raftmq.broker.partition.format.SpillRecord.Spill;
import io.raftmq.broker.partition.format.SpillRecord.SpillTails;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.NewLease;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.ledger.Disposition;
import io.raftmq.broker.partition.model.story.EventKind;
import io.raftmq.broker.partition.state.PartitionState.At;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What the records of shared groups do: leases given, renewed, failed, handed back, acked, expired. */
final class LeaseReplay {
    private final PartitionState state;
    private final DeadLetters deadLetters;
    private final Storyteller story;

    LeaseReplay(PartitionState state, DeadLetters deadLetters, Storyteller story) {
        this.state = state;
        this.deadLetters = deadLetters;
        this.story = story;
    }

    void lease(Lease record, At at, Changes changes) {
        long leaseId = state.nextLease(at.term());
        state.head.lease(at.term());
        ConsumerGroup group = find(record.group());
        if (group != null) {
            List<OffsetRange> again = absolute(record.again(), group);
            long cursor = group.cursor();
            long deadlineMs = at.timeMs() + record.invisibleMs();
            NewLease lease = new NewLease(leaseId, record.member(), deadlineMs, deadlineMs);
            group.lease(lease, again, record.fresh(), changes);
            story.leasedAgain(group, again, at, changes);
            if (record.fresh() > 0) {
                story.leased(group, cursor, record.fresh(), record.member(), at, changes);
            }
        }
    }

    void advance(Advance record, At at, Changes changes) {
        long leaseId = state.nextLease(at.term());
        state.head.lease(at.term());
        ConsumerGroup group = find(record.group());
        if (group != null) {
            long cursor = group.cursor(record.priority());
            NewLease lease = new NewLease(
                    leaseId,
                    record.member(),
                    at.timeMs() + record.invisibleMs(),
                    at.timeMs() + record.laneInvisibleMs());
            group.advance(record.priority(), record.segments(), lease, changes);
            story.advanced(group, cursor, record, at, changes);
        }
    }

    void expire(Expire record, At at, Changes changes) {
        done(record.group(), record.ranges(), EventKind.EXPIRED, Disposition.EXPIRED, at, changes);
    }

    void ack(Ack record, At at, Changes changes) {
        done(record.group(), record.ranges(), EventKind.ACKED, Disposition.ACKNOWLEDGED, at, changes);
    }

    void deferAck(DeferAck record, Changes changes) {
        ConsumerGroup group = find(record.group());
        if (group != null) {
            group.deferAck(absolute(record.ranges(), group), changes);
        }
    }

    void dismiss(LedgerRecord.Dismiss record, At at, Changes changes) {
        EventKind how = switch (record.disposition()) {
            case FILTERED -> EventKind.PASSED;
            case DELETED_BY_RETENTION, DELETED_FOR_SPACE -> null;
            default -> EventKind.ACKED;
        };
        done(record.group(), record.ranges(), how, record.disposition(), at, changes);
    }

    private void done(
            int number,
            List<OffsetRange> ranges,
            @Nullable EventKind how,
            Disposition disposition,
            At at,
            Changes changes) {
        ConsumerGroup group = find(number);
        if (group != null) {
            List<OffsetRange> done = absolute(ranges, group);
            if (how == null) {
                story.deleted(group, done, changes);
            } else {
                story.done(group, how, done, at, changes);
            }
            state.ledgers.settle(group, disposition, group.done(done, at.timeMs(), changes));
            deadLetters.release(group, done, changes);
        }
    }

    void fail(Fail record, At at, Changes changes) {
        ConsumerGroup group = find(record.group());
        if (group != null) {
            List<OffsetRange> failed = absolute(record.ranges(), group);
            group.fail(failed, at.timeMs() + record.delayMs(), at.timeMs(), changes);
            story.failed(group, record.reason(), record.note(), failed, at, changes);
        }
    }

    void change(ChangeVisibility record, At at, Changes changes) {
        ConsumerGroup group = find(record.group());
        if (group == null) {
            return;
        }
        List<OffsetRange> ranges = absolute(record.ranges(), group);
        long time = at.timeMs() + record.delayMs();
        switch (record.why()) {
            case RENEWED -> group.renew(ranges, time, changes);
            case RELEASED -> {
                group.release(ranges, time, changes);
                story.returned(group, ranges, at, changes);
            }
        }
    }

    void spill(Spill record, Changes changes) {
        ConsumerGroup group = find(record.group());
        if (group != null) {
            group.spill(absolute(record.ranges(), group), state.head.indexesLite(), changes);
        }
    }

    void spillTails(SpillTails record, Changes changes) {
        ConsumerGroup group = find(record.group());
        if (group != null) {
            group.spillTails(record.lanes(), changes);
        }
    }

    private @Nullable ConsumerGroup find(int number) {
        return state.groups.find(number, state.head.logStart());
    }

    private static List<OffsetRange> absolute(List<OffsetRange> relative, ConsumerGroup group) {
        List<OffsetRange> absolute = new ArrayList<>(relative.size());
        for (OffsetRange range : relative) {
            absolute.add(new OffsetRange(group.cursor() + range.first(), range.count()));
        }
        return absolute;
    }
}
