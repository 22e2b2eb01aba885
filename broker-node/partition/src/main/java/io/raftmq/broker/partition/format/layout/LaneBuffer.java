package io.raftmq.broker.partition.format.layout;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node of the lite index's tree: runs of many lanes, in offset order. Immutable.
 *
 * <p>Its row has {@link #childrenEnd}, the last run's end, the number of runs, all their lanes (8 bytes each), and then each run's
 * distance from the previous one's end and its count. So neither adding runs nor searching for an absent lane decodes a run.
 */
public final class LaneBuffer {
    public static final LaneBuffer EMPTY = over(0);

    private final long childrenEnd;
    private final long runsEnd;
    private final long[] lanes;
    private final ByteBuffer ranges;

    private LaneBuffer(long childrenEnd, long runsEnd, long[] lanes, ByteBuffer ranges) {
        this.childrenEnd = childrenEnd;
        this.runsEnd = runsEnd;
        this.lanes = lanes;
        this.ranges = ranges;
    }

    /** A node without runs of its own. */
    public static LaneBuffer over(long childrenEnd) {
        return new LaneBuffer(childrenEnd, 0, new long[0], ByteBuffer.allocate(0));
    }

    /** The end of the last run that it passed to its children; 0 if there was none. */
    public long childrenEnd() {
        return childrenEnd;
    }

    /** No run in it or below it ends later. */
    public long end() {
        return Math.max(childrenEnd, runsEnd);
    }

    public int size() {
        return lanes.length;
    }

    public LaneBuffer plus(List<LaneRun> later) {
        long[] allLanes = Arrays.copyOf(lanes, lanes.length + later.size());
        ByteSink allRanges = new ByteSink(ranges.remaining() + 4 * later.size() + 16).raw(ranges);
        int at = lanes.length;
        long end = runsEnd;
        for (LaneRun run : later) {
            allLanes[at++] = run.lane();
            allRanges.varint(run.first() - end).varint(run.count());
            end = run.end();
        }
        return new LaneBuffer(childrenEnd, end, allLanes, allRanges.toBuffer());
    }

    /** The runs that end above the offset, in a new list. */
    public List<LaneRun> runs(long from) {
        List<LaneRun> found = new ArrayList<>(lanes.length);
        ByteSource source = new ByteSource(ranges);
        long end = 0;
        for (long lane : lanes) {
            OffsetRange range = rangeAfter(end, source);
            end = range.end();
            if (end > from) {
                found.add(new LaneRun(lane, range.first(), range.count()));
            }
        }
        return found;
    }

    /** One lane's runs that end above the offset. */
    public List<OffsetRange> runsOf(long lane, long from) {
        int last = from < runsEnd ? lanes.length - 1 : -1;
        while (last >= 0 && lanes[last] != lane) {
            last--;
        }
        List<OffsetRange> found = new ArrayList<>();
        ByteSource source = new ByteSource(ranges);
        long end = 0;
        for (int at = 0; at <= last; at++) {
            OffsetRange range = rangeAfter(end, source);
            end = range.end();
            if (lanes[at] == lane && end > from) {
                found.add(range);
            }
        }
        return found;
    }

    private static OffsetRange rangeAfter(long end, ByteSource source) {
        return new OffsetRange(end + source.varint(), source.varint(1, Integer.MAX_VALUE));
    }

    public byte[] encode() {
        byte[] header = new ByteSink(32)
                .varint(childrenEnd)
                .varint(runsEnd)
                .varint(lanes.length)
                .toArray();
        int rangesAt = header.length + lanes.length * Long.BYTES;
        ByteBuffer row = ByteBuffer.allocate(rangesAt + ranges.remaining()).put(header);
        row.asLongBuffer().put(lanes);
        return row.position(rangesAt).put(ranges.duplicate()).array();
    }

    public static LaneBuffer decode(byte @Nullable [] value) {
        if (value == null) {
            return EMPTY;
        }
        ByteSource from = new ByteSource(value);
        long childrenEnd = from.varint();
        long runsEnd = from.varint();
        long[] lanes = new long[from.varint(0, value.length / Long.BYTES)];
        from.raw(lanes.length * Long.BYTES).asLongBuffer().get(lanes);
        return new LaneBuffer(
                childrenEnd, runsEnd, lanes, ByteBuffer.wrap(Arrays.copyOfRange(value, from.position(), value.length)));
    }
}
