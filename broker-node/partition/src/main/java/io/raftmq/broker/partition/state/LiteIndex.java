package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.layout.LiteLayout;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Finds and counts the retained messages of a lane. Its latest runs are in the {@link LaneTree}, and all earlier ones in its
 * {@link LanePages}. A leader's view shows only applied messages.
 */
public final class LiteIndex {
    final LaneTree tree;
    private final LanePages pages;
    private final StateOverlay rows;
    private final PartitionHead head;

    LiteIndex(StateOverlay rows, PartitionHead head, LaneTree tree) {
        this.rows = rows;
        this.head = head;
        this.tree = tree;
        pages = new LanePages(rows);
    }

    /** Whether every retained message is indexed. */
    public boolean isComplete() {
        return head.indexesLite() && head.liteFrom() <= head.logStart();
    }

    /** The offset after the lane's last message; 0 if it has none. */
    public long end(long lane) {
        List<OffsetRange> latest = tree.runs(lane, head.logStart());
        return latest.isEmpty()
                ? pages.end(lane)
                : latest.get(latest.size() - 1).end();
    }

    /** The number of the lane's messages in [from, to). */
    public long count(long lane, long from, long to) {
        long start = Math.max(from, head.logStart());
        if (start >= to) {
            return 0;
        }
        long count = pages.count(lane, start, to);
        for (OffsetRange run : tree.runs(lane, start)) {
            count += Math.max(0, Math.min(to, run.end()) - Math.max(start, run.first()));
        }
        return count;
    }

    /** The lane's first messages from an offset on. */
    public List<OffsetRange> next(long lane, long from, int maxMessages) {
        long start = Math.max(from, head.logStart());
        List<OffsetRange> found = new ArrayList<>();
        int[] left = {maxMessages};
        if (left[0] > 0) {
            pages.forEach(lane, start, runs -> {
                left[0] -= take(runs, start, left[0], found);
                return left[0] > 0;
            });
        }
        if (left[0] > 0) {
            take(tree.runs(lane, start), start, left[0], found);
        }
        return found;
    }

    /** Returns how many messages it added. */
    private static int take(List<OffsetRange> runs, long from, int maxMessages, List<OffsetRange> found) {
        int taken = 0;
        for (OffsetRange run : runs) {
            long first = Math.max(from, run.first());
            long count = Math.min(maxMessages - taken, run.end() - first);
            if (count > 0) {
                found.add(new OffsetRange(first, (int) count));
                taken += (int) count;
            }
        }
        return taken;
    }

    /** The offset from which the lane has so many messages below {@code to}; 0 if it has fewer. */
    public long back(long lane, long to, long messages) {
        long low = 0;
        long high = to;
        while (low < high) {
            long middle = high - (high - low) / 2;
            if (count(lane, middle, to) >= messages) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** 0 if the message has no lane, or is not retained. */
    public long laneAt(long offset) {
        long[] lane = {0};
        forEachRun(Math.max(offset, head.logStart()), offset + 1, run -> lane[0] = run.lane());
        return lane[0];
    }

    /** Passes the runs of all lanes that overlap [from, to), whole and in order. */
    public void forEachRun(long from, long to, Consumer<LaneRun> action) {
        if (from < to) {
            rows.scan(LiteLayout.batchKey(from + 1), LiteLayout.batchKey(Long.MAX_VALUE), (key, value) -> {
                for (LaneRun run : LiteLayout.runs(value)) {
                    if (run.lane() != 0 && run.overlap(from, to) > 0) {
                        action.accept(run);
                    }
                }
                return StateKeys.longOf(key) < to;
            });
        }
    }

    void append(List<LaneRun> batch) {
        putBatch(batch);
        List<LaneRun> runs = new ArrayList<>(batch);
        runs.removeIf(run -> run.lane() == 0);
        tree.append(runs, pages::append);
    }

    /** Adds retained runs that precede all indexed ones. */
    void prepend(List<LaneRun> older) {
        putBatch(older);
        pages.prepend(older);
    }

    /**
     * To be called before the log's start moves.
     *
     * @return the lanes that lose messages, and whether they lose all
     */
    Map<Long, Boolean> trim(long logStart) {
        List<LaneRun> trimmed = new ArrayList<>();
        forEachRun(head.logStart(), logStart, trimmed::add);
        tree.trim(trimmed, logStart);
        rows.abandon(LiteLayout.batchKey(head.logStart()), LiteLayout.batchKey(logStart + 1));

        // In key order, so that lanes share their reads of the tree.
        Map<Long, Boolean> lanes = new TreeMap<>(Long::compareUnsigned);
        trimmed.forEach(run -> lanes.put(run.lane(), false));
        lanes.replaceAll((lane, unknown) -> pages.trim(lane, head.logStart(), logStart)
                && tree.runs(lane, logStart).isEmpty());
        return lanes;
    }

    private void putBatch(List<LaneRun> runs) {
        rows.put(LiteLayout.batchKey(runs.get(runs.size() - 1).end()), LiteLayout.runs(runs));
    }
}
