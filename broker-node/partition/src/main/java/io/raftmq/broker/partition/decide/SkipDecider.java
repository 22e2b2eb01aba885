package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.SegmentList;
import io.raftmq.broker.partition.format.LaneRecord.Advance;
import io.raftmq.broker.partition.model.DeadLetterNames;
import io.raftmq.broker.partition.model.QueueEntry;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Segment.Fate;
import io.raftmq.broker.partition.model.story.Members;
import io.raftmq.broker.partition.query.MessageStories;
import io.raftmq.broker.partition.state.QueueIndex;
import io.raftmq.client.wire.MessageTraits;

/**
 * Acks beyond a group's cursor, under leases that were lost with their leader, where not all messages on the way there are
 * plain. Only plain ones can have been delivered so, the others' leases being committed first. The cursor goes behind the
 * last of them; of what it skips, members of lanes queue up in their lanes.
 */
final class SkipDecider {
    private final Pipeline pipeline;
    private final QueueIndex queue;
    /** All messages between these are plain: a request names a thousand ranges, and each would be walked to from the cursor. */
    private long plainFrom;

    private long plainTo;

    SkipDecider(Pipeline pipeline, QueueIndex queue) {
        this.pipeline = pipeline;
        this.queue = queue;
    }

    /** Whether a message beyond the group's cursor was delivered ahead of it, for its priority or as a lite topic. */
    boolean overtook(ConsumerGroup group, long offset) {
        return (group.hasOvertaken() || group.isLite()) && MessageStories.isReached(group, offset, traits(offset));
    }

    /** Whether all messages from the group's cursor to {@code end} are plain and none of them was overtaken. */
    boolean isPlain(ConsumerGroup group, long end) {
        if (DeadLetterNames.isReader(group.name())) {
            return true; // its offsets are letter numbers, to which the queue's attributes do not apply
        }
        if (group.hasOvertaken()) {
            return false;
        }
        if (group.cursor() < plainFrom || group.cursor() > plainTo) {
            plainFrom = group.cursor();
            plainTo = group.cursor();
        }
        while (plainTo < end) {
            QueueEntry batch = queue.floor(plainTo);
            if (batch == null) {
                return true;
            }
            if (batch.hasTraits()) {
                return false;
            }
            plainTo = batch.endOffset();
        }
        return true;
    }

    /** Takes the cursor behind the acked messages; answers whether some of them could not be acked. */
    boolean over(ConsumerGroup group, OffsetRange acked, long timeMs) {
        long end = group.cursor();
        boolean foreign = false;
        for (long offset = acked.first(); offset < acked.end(); offset++) {
            if (isPlain(traits(offset))) {
                end = offset + 1;
            } else {
                foreign = true;
            }
        }
        SegmentList way = new SegmentList();
        for (long offset = group.cursor(); offset < end; offset++) {
            add(way, traits(offset), offset >= acked.first());
        }
        if (!way.isEmpty()) {
            pipeline.append(new Advance(group.number(), Members.NOBODY, 0, 0, 0, way.segments()), timeMs);
        }
        return foreign;
    }

    private MessageTraits traits(long offset) {
        QueueEntry batch = queue.floor(offset);
        return batch == null ? MessageTraits.PLAIN : queue.traits(batch).get((int) (offset - batch.baseOffset()));
    }

    private static boolean isPlain(MessageTraits message) {
        return !message.hasLane() && message.priority() == 0;
    }

    private static void add(SegmentList way, MessageTraits message, boolean isAcked) {
        if (message.hasLane()) {
            way.add(1, Fate.PARKED, message.lane());
        } else if (message.priority() > 0) {
            way.add(1, Fate.PASSED);
        } else {
            way.add(1, isAcked ? Fate.ACKED : Fate.WAITING);
        }
    }
}
