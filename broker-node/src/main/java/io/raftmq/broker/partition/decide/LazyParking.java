package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.format.LaneRecord.Advance;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.LeaseId;
import io.raftmq.broker.partition.model.group.Segment.Fate;
import io.raftmq.broker.partition.model.story.Members;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.broker.partition.state.QueueScan;
import io.raftmq.client.wire.BatchTraits;
import io.raftmq.client.wire.proto.ReceiveRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The backlog of message groups that receives left in the queue instead of parking it. Retention spares only outstanding
 * messages, so that backlog is parked before a trim passes it.
 */
final class LazyParking {
    /** Queue entries that one trim parks at most. */
    private static final int ENTRIES_PER_TRIM = 1_024;

    /** @param leaseFloor the group's; a reset raises it */
    private record Known(long leaseFloor, LaneLookahead lookahead) {}

    private record Backlog(ConsumerGroup group, long end) {}

    private final Pipeline pipeline;
    private final QueueIndex queue;
    /** By group number. */
    private final Map<Integer, Known> known = new HashMap<>();

    LazyParking(Pipeline pipeline, QueueIndex queue) {
        this.pipeline = pipeline;
        this.queue = queue;
    }

    /**
     * Null unless the receive is a long poll for runs of messages, as a push consumer's is. An orderly group needs none, because all
     * that it parks is one row.
     */
    @Nullable
    LaneLookahead lookahead(ReceiveRequest request, ConsumerGroup group, boolean filtered) {
        if (group.cursor() >= queue.end() || filtered || request.getOrderly()) {
            known.remove(group.number());
            return null;
        }
        if (request.getMaxWaitMs() <= 0 || request.getLaneRun() <= 1) {
            return null;
        }
        Known own = known.get(group.number());
        if (own == null || own.leaseFloor() != group.leaseFloor()) {
            if (known.size() > pipeline.limits().maxGroups()) {
                known.keySet().removeIf(number -> find(number) == null);
            }
            own = new Known(
                    group.leaseFloor(),
                    new LaneLookahead(queue, pipeline.limits().maxOutstandingMessages()));
            known.put(group.number(), own);
        }
        return own.lookahead();
    }

    /**
     * Parks the backlog below {@code target}, as far as the groups' tables take it.
     *
     * @return how far the trim may go: to the target, or to the end of a batch before it
     */
    long parkBelow(long target, long time) {
        List<Backlog> backlogs = new ArrayList<>();
        long first = target;
        for (Map.Entry<Integer, Known> each : known.entrySet()) {
            ConsumerGroup group = find(each.getKey());
            if (group != null && group.leaseFloor() == each.getValue().leaseFloor()) {
                long end = Math.min(target, each.getValue().lookahead().lanesEnd(group.cursor()));
                if (end > group.cursor() && hasRoom(group, new SegmentList())) {
                    backlogs.add(new Backlog(group, end));
                    first = Math.min(first, group.cursor());
                }
            }
        }
        if (backlogs.isEmpty() || !LeaseId.exists(pipeline.term(), pipeline.leases() + backlogs.size())) {
            return target;
        }
        List<QueueEntry> entries = queue.scan(first, new QueueScan(Integer.MAX_VALUE, ENTRIES_PER_TRIM));
        backlogs.forEach(backlog -> park(backlog.group(), backlog.end(), entries, time));
        return entries.isEmpty()
                ? target
                : Math.min(target, entries.get(entries.size() - 1).endOffset());
    }

    private void park(ConsumerGroup group, long end, List<QueueEntry> entries, long time) {
        SegmentList way = new SegmentList();
        long offset = group.cursor();
        for (QueueEntry entry : entries) {
            long limit = Math.min(end, entry.endOffset());
            BatchTraits traits = offset < limit && hasRoom(group, way) ? queue.traits(entry) : BatchTraits.NONE;
            for (; offset < limit && hasRoom(group, way); offset++) {
                way.add(
                        1,
                        Fate.PARKED,
                        traits.get((int) (offset - entry.baseOffset())).lane());
            }
        }
        if (!way.isEmpty()) {
            pipeline.append(new Advance(group.number(), Members.NOBODY, 0, 0, 0, way.segments()), time);
        }
    }

    private boolean hasRoom(ConsumerGroup group, SegmentList way) {
        return group.outstanding().residentRuns() + way.segments().size()
                        < pipeline.limits().maxOutstandingRuns()
                && group.outstanding().residentMessages() + way.length()
                        < pipeline.limits().maxOutstandingMessages();
    }

    private @Nullable ConsumerGroup find(int number) {
        return pipeline.view().groups.find(number, pipeline.view().head.logStart());
    }
}
