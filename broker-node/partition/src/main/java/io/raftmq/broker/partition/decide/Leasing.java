package io.raftmq.broker.partition.decide;

import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.decide.common.ProposedEntry;
import io.raftmq.broker.partition.decide.common.SegmentList;
import io.raftmq.broker.partition.format.EntryFormat;
import io.raftmq.broker.partition.format.LaneRecord.Advance;
import io.raftmq.broker.partition.format.PartitionRecord.Lease;
import io.raftmq.broker.partition.format.StoryRecord.NameMember;
import io.raftmq.broker.partition.model.group.ConsumerGroup;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.group.Run;
import io.raftmq.broker.partition.model.group.Segment;
import io.raftmq.broker.partition.model.group.Segment.Fate;
import io.raftmq.broker.partition.model.story.LeaseHolder;
import io.raftmq.broker.partition.model.story.Members;
import io.raftmq.broker.partition.result.Received.LeasedRun;
import io.raftmq.client.wire.proto.ReceiveRequest;
import io.raftmq.meta.model.GroupSettings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Puts what a receive planned into records, and gathers the leases they give. */
final class Leasing {
    private final Pipeline pipeline;
    private final ConsumerGroup group;
    private final int invisibleMs;
    private final int laneInvisibleMs;
    private final String member;
    private final long timeMs;
    private final List<LeasedRun> leases = new ArrayList<>();
    private @Nullable ProposedEntry last;
    private boolean mustCommit;

    private Leasing(
            Pipeline pipeline, ConsumerGroup group, int invisibleMs, int laneInvisibleMs, String member, long timeMs) {
        this.pipeline = pipeline;
        this.group = group;
        this.invisibleMs = invisibleMs;
        this.laneInvisibleMs = laneInvisibleMs;
        this.member = member;
        this.timeMs = timeMs;
    }

    static Leasing of(
            Pipeline pipeline, ConsumerGroup group, ReceiveRequest request, GroupSettings settings, long timeMs) {
        int invisibleMs = request.getInvisibleMs() > 0 ? request.getInvisibleMs() : (int) settings.consumeTimeoutMs();
        int laneMs = request.getLaneInvisibleMs() > 0 ? request.getLaneInvisibleMs() : invisibleMs;
        String holder = LeaseHolder.name(request.getMember(), request.getTerms(), EntryFormat.MAX_MEMBER_BYTES);
        return new Leasing(pipeline, group, invisibleMs, Math.min(laneMs, invisibleMs), holder, timeMs);
    }

    /** @param ways of the cursors, by priority */
    void apply(DuePlan due, List<SegmentList> ways) {
        SegmentList others = ways.get(0);
        boolean othersAlone = ways.stream().allMatch(way -> way == others || way.isEmpty());
        if (othersAlone && others.isPlain()) {
            lease(due.again(), (int) others.length(), invisibleMs);
        } else {
            lease(due.again(), 0, invisibleMs);
            for (int priority = ways.size() - 1; priority >= 0; priority--) {
                advance(priority, ways.get(priority).segments());
            }
        }
        lease(due.lanesAgain(), 0, laneInvisibleMs);
        mustCommit |= !due.lanesAgain().isEmpty();
    }

    /** Leases outstanding messages again, and plain ones from the cursor for the first time. */
    private void lease(List<OffsetRange> again, int fresh, int forMs) {
        if (again.isEmpty() && fresh == 0) {
            return;
        }
        int to = memberNumber();
        long leaseId = pipeline.nextLease();
        long cursor = group.cursor();
        List<OffsetRange> relative = LeaseDecider.relative(again, cursor);
        last = pipeline.append(new Lease(group.number(), to, forMs, fresh, relative), timeMs);
        for (OffsetRange range : again) {
            for (Run part : group.outstanding().within(range.first(), range.end())) {
                leases.add(new LeasedRun(part.first(), part.count(), part.attempt(), leaseId, part.deadlineMs()));
            }
        }
        if (fresh > 0) {
            leases.add(new LeasedRun(cursor, fresh, 1, leaseId, timeMs + forMs));
        }
    }

    /** The number of who receives; one that has none (any more) gets one. */
    private int memberNumber() {
        if (member.isEmpty()) {
            return Members.NOBODY;
        }
        if (pipeline.view().memberNames.numberOf(member) == Members.NOBODY) {
            pipeline.append(new NameMember(member), timeMs);
        }
        return pipeline.view().memberNames.numberOf(member);
    }

    /** Moves the cursor of a priority over {@code segments}. */
    private void advance(int priority, List<Segment> segments) {
        if (segments.isEmpty()) {
            return;
        }
        mustCommit = true;
        int to = memberNumber();
        long leaseId = pipeline.nextLease();
        long offset = group.cursor(priority);
        last = pipeline.append(
                new Advance(group.number(), to, priority, invisibleMs, laneInvisibleMs, segments), timeMs);
        for (Segment segment : segments) {
            if (segment.fate() == Fate.LEASED) {
                int count = (int) segment.count();
                int forMs = segment.lane() == 0 ? invisibleMs : laneInvisibleMs;
                leases.add(new LeasedRun(offset, count, 1, leaseId, timeMs + forMs));
            }
            offset += segment.count();
        }
    }

    /** Whether the answer has to wait until what was put into records is committed. */
    boolean mustCommit() {
        return mustCommit || leases.isEmpty();
    }

    List<LeasedRun> leases() {
        return leases;
    }

    /** The entry with which everything here is in effect; null if nothing was put into any. */
    @Nullable
    ProposedEntry last() {
        return last;
    }
}
