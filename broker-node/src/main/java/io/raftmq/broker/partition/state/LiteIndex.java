package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.LiteLayout;
import io.raftmq.broker.partition.format.LiteLayout.Page;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds and counts the retained messages of a lane. A lane's last page is found by a point read, so neither a send nor a consumer
 * that keeps up needs a seek. A leader's view shows only applied messages.
 */
public final class LiteIndex {
    /** Part of the stored format. */
    private static final int RUNS_PER_PAGE = 8;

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
        Page last = last(lane);
        return last == null ? 0 : last.end();
    }

    /** The number of the lane's messages in [from, to). */
    public long count(long lane, long from, long to) {
        long start = Math.max(from, head.logStart());
        Page last = start < to ? last(lane) : null;
        return last == null ? 0 : rank(lane, last, to) - rank(lane, last, start);
    }

    /** The lane's first messages from an offset on. */
    public List<OffsetRange> next(long lane, long from, int maxMessages) {
        long start = Math.max(from, head.logStart());
        List<OffsetRange> found = new ArrayList<>();
        Page last = maxMessages > 0 ? last(lane) : null;
        if (last != null) {
            int[] left = {maxMessages};
            scan(lane, last, start, page -> {
                for (OffsetRange run : page.runs()) {
                    long first = Math.max(start, run.first());
                    long count = Math.min(left[0], run.end() - first);
                    if (count > 0) {
                        found.add(new OffsetRange(first, (int) count));
                        left[0] -= (int) count;
                    }
                }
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
        // In key order, which RocksDB reads and writes faster.
        Map<Long, List<OffsetRange>> byLane = new TreeMap<>(Long::compareUnsigned);
        batch.forEach(run ->
                byLane.computeIfAbsent(run.lane(), lane -> new ArrayList<>(1)).add(run.range()));
        byLane.remove(0L);
        byLane.forEach(this::append);
    }

    private void append(long lane, List<OffsetRange> runs) {
        Page last = last(lane);
        Page page = last == null
                ? new Page(0, 0, new ArrayList<>())
                : new Page(last.rank(), last.previousEnd(), new ArrayList<>(last.runs()));
        for (OffsetRange run : runs) {
            if (page.runs().size() == RUNS_PER_PAGE) {
                rows.put(LiteLayout.earlierPageKey(lane, page.end()), page.encode());
                page = new Page(page.rankAt(page.end()), page.end(), new ArrayList<>());
            }
            page.runs().add(run);
        }
        putLast(lane, page);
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
        Page last = last(run.lane());
        if (last == null) {
            append(run.lane(), List.of(run.range()));
            return;
        }
        long rank = firstRanks.computeIfAbsent(run.lane(), lane -> rank(lane, last, run.end())) - run.count();
        firstRanks.put(run.lane(), rank);
        rows.put(LiteLayout.earlierPageKey(run.lane(), run.end()), new Page(rank, 0, List.of(run.range())).encode());
        if (last.previousEnd() == 0) {
            putLast(run.lane(), new Page(last.rank(), run.end(), last.runs()));
        }
    }

    /**
     * To be called before the log's start moves.
     *
     * @return the lanes that lose messages, and whether they lose all
     */
    Map<Long, Boolean> trim(long logStart) {
        Map<Long, Boolean> lanes = new LinkedHashMap<>();
        forEachRun(head.logStart(), logStart, run -> lanes.computeIfAbsent(run.lane(), lane -> trim(lane, logStart)));

        rows.abandon(LiteLayout.batchKey(head.logStart()), LiteLayout.batchKey(logStart + 1));
        return lanes;
    }

    /** Deletes the pages that end at or below the offset, and returns whether the last one did. */
    private boolean trim(long lane, long logStart) {
        Page last = Objects.requireNonNull(last(lane));
        scan(lane, last, head.logStart(), page -> {
            if (page.end() <= logStart) {
                rows.delete(
                        page.end() == last.end()
                                ? LiteLayout.lastPageKey(lane)
                                : LiteLayout.earlierPageKey(lane, page.end()));
            }
            return page.end() < logStart;
        });
        return last.end() <= logStart;
    }

    /** The rank of the lane's first message at or above the offset. */
    private long rank(long lane, Page last, long offset) {
        long[] rank = {last.rankAt(last.end())};
        scan(lane, last, offset, page -> {
            rank[0] = page.rankAt(offset);
            return false;
        });
        return rank[0];
    }

    /** Passes the pages that end above the offset, until the visitor returns false. */
    private void scan(long lane, Page last, long from, Predicate<Page> visitor) {
        boolean[] more = {from < last.end()};
        if (from < last.previousEnd()) {
            rows.scan(
                    LiteLayout.earlierPageKey(lane, from + 1),
                    LiteLayout.earlierPageKey(lane, last.end()),
                    (key, value) -> {
                        more[0] = visitor.test(Page.decode(value));
                        return more[0];
                    });
        }
        if (more[0]) {
            boolean unused = visitor.test(last);
        }
    }

    private @Nullable Page last(long lane) {
        byte[] value = rows.get(LiteLayout.lastPageKey(lane));
        return value == null ? null : Page.decode(value);
    }

    private void putLast(long lane, Page page) {
        rows.put(LiteLayout.lastPageKey(lane), page.encode());
    }

    private void putBatch(List<LaneRun> runs) {
        rows.put(LiteLayout.batchKey(runs.get(runs.size() - 1).end()), LiteLayout.runs(runs));
    }
}
