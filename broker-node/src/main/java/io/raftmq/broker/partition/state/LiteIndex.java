package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LiteLayout;
import io.raftmq.broker.partition.format.LiteLayout.IndexedRun;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds and counts the retained messages of a lane. A lane's last run is found by a point read, so neither a send nor a consumer
 * that keeps up needs a seek. A leader's view shows only applied messages.
 */
public final class LiteIndex {
    private final StateOverlay rows;
    private final PartitionHead head;

    LiteIndex(StateOverlay rows, PartitionHead head) {
        this.rows = rows;
        this.head = head;
    }

    /** Whether every retained message is indexed. */
    public boolean isComplete() {
        return head.indexesLite() && head.liteFrom() <= head.logStart();
    }

    /** The offset after the lane's last message; 0 if it has none. */
    public long end(long lane) {
        IndexedRun last = last(lane);
        return last == null ? 0 : last.end();
    }

    /** The number of the lane's messages in [from, to). */
    public long count(long lane, long from, long to) {
        long start = Math.max(from, head.logStart());
        IndexedRun last = start < to ? last(lane) : null;
        return last == null ? 0 : rank(lane, last, to) - rank(lane, last, start);
    }

    /** The lane's first messages from an offset on. */
    public List<OffsetRange> next(long lane, long from, int maxMessages) {
        long start = Math.max(from, head.logStart());
        List<OffsetRange> found = new ArrayList<>();
        IndexedRun last = maxMessages > 0 ? last(lane) : null;
        if (last != null) {
            int[] left = {maxMessages};
            scan(lane, last, start, run -> {
                long first = Math.max(start, run.first());
                int count = (int) Math.min(left[0], run.end() - first);
                found.add(new OffsetRange(first, count));
                left[0] -= count;
                return left[0] > 0;
            });
        }
        return found;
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
        for (LaneRun run : batch) {
            if (run.lane() != 0) {
                append(run);
            }
        }
    }

    private void append(LaneRun run) {
        IndexedRun last = last(run.lane());
        if (last == null) {
            putLast(run.lane(), new IndexedRun(run.first(), run.count(), 0, 0));
        } else {
            rows.put(LiteLayout.earlierRunKey(run.lane(), last.end()), last.encode());
            putLast(run.lane(), new IndexedRun(run.first(), run.count(), last.rank() + last.count(), last.end()));
        }
    }

    /** Adds retained runs that precede all indexed ones. */
    void prepend(List<LaneRun> older) {
        putBatch(older);
        Map<Long, Long> firstRanks = new HashMap<>();
        for (int i = older.size() - 1; i >= 0; i--) {
            if (older.get(i).lane() != 0) {
                prepend(older.get(i), firstRanks);
            }
        }
    }

    private void prepend(LaneRun run, Map<Long, Long> firstRanks) {
        IndexedRun last = last(run.lane());
        if (last == null) {
            append(run);
            return;
        }
        long rank = firstRanks.computeIfAbsent(run.lane(), lane -> rank(lane, last, run.end())) - run.count();
        firstRanks.put(run.lane(), rank);
        rows.put(
                LiteLayout.earlierRunKey(run.lane(), run.end()),
                new IndexedRun(run.first(), run.count(), rank, 0).encode());
        if (last.previousEnd() == 0) {
            putLast(run.lane(), new IndexedRun(last.first(), last.count(), last.rank(), run.end()));
        }
    }

    /**
     * To be called before the log's start moves.
     *
     * @return the lanes that lose messages, and whether they lose all
     */
    Map<Long, Boolean> trim(long logStart) {
        Map<Long, Long> ends = new HashMap<>();
        Map<Long, Boolean> lanes = new LinkedHashMap<>();
        forEachRun(head.logStart(), logStart, run -> {
            long end = ends.computeIfAbsent(run.lane(), this::end);
            lanes.put(run.lane(), end <= logStart);
            if (run.end() <= logStart) {
                rows.delete(
                        run.end() == end
                                ? LiteLayout.lastRunKey(run.lane())
                                : LiteLayout.earlierRunKey(run.lane(), run.end()));
            }
        });
        rows.abandon(LiteLayout.batchKey(head.logStart()), LiteLayout.batchKey(logStart + 1));
        return lanes;
    }

    /** The rank of the lane's first message at or above the offset. */
    private long rank(long lane, IndexedRun last, long offset) {
        long[] rank = {last.rank() + last.count()};
        scan(lane, last, offset, run -> {
            rank[0] = run.rank() + Math.max(0, offset - run.first());
            return false;
        });
        return rank[0];
    }

    /** Passes the runs that end above the offset, until the visitor returns false. */
    private void scan(long lane, IndexedRun last, long from, Predicate<IndexedRun> visitor) {
        boolean[] more = {from < last.end()};
        if (from < last.previousEnd()) {
            rows.scan(
                    LiteLayout.earlierRunKey(lane, from + 1),
                    LiteLayout.earlierRunKey(lane, last.end()),
                    (key, value) -> {
                        more[0] = visitor.test(IndexedRun.decode(value));
                        return more[0];
                    });
        }
        if (more[0]) {
            boolean unused = visitor.test(last);
        }
    }

    private @Nullable IndexedRun last(long lane) {
        byte[] value = rows.get(LiteLayout.lastRunKey(lane));
        return value == null ? null : IndexedRun.decode(value);
    }

    private void putLast(long lane, IndexedRun run) {
        rows.put(LiteLayout.lastRunKey(lane), run.encode());
    }

    private void putBatch(List<LaneRun> runs) {
        rows.put(LiteLayout.batchKey(runs.get(runs.size() - 1).end()), LiteLayout.runs(runs));
    }
}
