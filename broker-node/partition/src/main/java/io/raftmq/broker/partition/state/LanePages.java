package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.layout.LiteLayout;
import io.raftmq.broker.partition.format.layout.LiteLayout.Page;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Each lane's older runs, in rows of its own. They are numbered, so that counting a range takes at most two seeks. */
final class LanePages {
    /** Part of the stored format. */
    private static final int RUNS_PER_PAGE = 32;

    private final StateOverlay rows;

    LanePages(StateOverlay rows) {
        this.rows = rows;
    }

    /** 0 if the lane has no page. */
    long end(long lane) {
        Page last = last(lane);
        return last == null ? 0 : last.end();
    }

    long count(long lane, long from, long to) {
        Page last = last(lane);
        return last == null ? 0 : rank(lane, last, to) - rank(lane, last, from);
    }

    /** Passes the runs of each page that ends above the offset, until the visitor returns false. */
    void forEach(long lane, long from, Predicate<List<OffsetRange>> visitor) {
        Page last = last(lane);
        if (last != null) {
            scan(lane, last, from, page -> visitor.test(page.runs()));
        }
    }

    void append(long lane, List<OffsetRange> runs) {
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

    /** Deletes the pages that end at or below the new start of the log, and returns whether none is left. */
    boolean trim(long lane, long oldStart, long logStart) {
        Page last = last(lane);
        if (last == null) {
            return true;
        }
        scan(lane, last, oldStart, page -> {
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
}
