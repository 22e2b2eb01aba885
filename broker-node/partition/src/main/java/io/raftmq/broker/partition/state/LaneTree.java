package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.layout.LaneBuffer;
import io.raftmq.broker.partition.format.layout.LiteLayout;
import io.raftmq.broker.partition.model.group.OffsetRange;
import io.raftmq.broker.partition.model.lite.LaneRun;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * A buffer tree of each lane's latest runs, in which many lanes share each read and write. Runs enter at the root, and a full node passes
 * them to its children by the next bits of their lanes. A full leaf first evicts the lanes that have enough runs for a row of their own.
 * So the deeper a lane's run lies, the older it is, and evicted ones are the oldest.
 *
 * <p>The constants decide what replay stores, so they are part of the format.
 */
final class LaneTree {
    /** Every batch rewrites the root, so it is small and has a single child. */
    private static final int ROOT_RUNS = 32;

    private static final int NODE_RUNS = 512;
    private static final int BITS_PER_LEVEL = 3;
    /** A leaf therefore splits only if it has over 16 lanes, whose bits cannot be used up. */
    private static final int MIN_EVICTED_RUNS = 16;

    private record Cached(long prefix, LaneBuffer node) {}

    private final StateOverlay rows;
    private final PartitionHead head;
    /** The node that was last used at each depth. Callers repeat a lane, or visit lanes in key order. */
    private final Map<Integer, Cached> path = new HashMap<>();

    /** Both arguments are the applied state's. A leader's view reads this same tree, so that no cache is stale. */
    LaneTree(StateOverlay rows, PartitionHead head) {
        this.rows = rows;
        this.head = head;
    }

    /** The lane's runs that end above the offset, in order. The offset must not be below the log's start. */
    List<OffsetRange> runs(long lane, long from) {
        List<OffsetRange> found = new ArrayList<>();
        for (int depth = 0; ; depth++) {
            LaneBuffer node = read(depth, prefix(lane, depth));
            found.addAll(0, node.runsOf(lane, from));
            if (node.childrenEnd() <= from) {
                return found;
            }
        }
    }

    void append(List<LaneRun> runs, BiConsumer<Long, List<OffsetRange>> evicted) {
        if (!runs.isEmpty()) {
            append(0, runs, evicted);
        }
    }

    private void append(int depth, List<LaneRun> added, BiConsumer<Long, List<OffsetRange>> evicted) {
        long prefix = prefix(added.get(0).lane(), depth);
        int capacity = depth == 0 ? ROOT_RUNS : NODE_RUNS;
        LaneBuffer node = read(depth, prefix);
        if (node.size() + added.size() <= capacity) {
            write(depth, prefix, node.plus(added));
            return;
        }
        List<LaneRun> runs = node.runs(head.logStart());
        runs.addAll(added);
        if (node.childrenEnd() <= head.logStart()) {
            evict(runs, evicted);
            if (runs.size() <= capacity / 2) {
                write(depth, prefix, LaneBuffer.EMPTY.plus(runs));
                return;
            }
        }
        write(depth, prefix, LaneBuffer.over(runs.get(runs.size() - 1).end()));
        for (List<LaneRun> part : byChild(depth, runs)) {
            append(depth + 1, part, evicted);
        }
    }

    private static void evict(List<LaneRun> runs, BiConsumer<Long, List<OffsetRange>> evicted) {
        Map<Long, List<OffsetRange>> byLane = new LinkedHashMap<>(2 * runs.size());
        for (LaneRun run : runs) {
            byLane.computeIfAbsent(run.lane(), lane -> new ArrayList<>(2)).add(run.range());
        }
        byLane.values().removeIf(own -> own.size() < MIN_EVICTED_RUNS);
        byLane.forEach(evicted);
        runs.removeIf(run -> byLane.containsKey(run.lane()));
    }

    /**
     * Deletes the nodes that end at or below the new start of the log; the trimmed runs lead to all of them. Other nodes keep their
     * trimmed runs until they are full, since removing them now would rewrite a row for each.
     */
    void trim(List<LaneRun> trimmed, long logStart) {
        if (!trimmed.isEmpty()) {
            trim(0, trimmed, logStart);
        }
    }

    private void trim(int depth, List<LaneRun> trimmed, long logStart) {
        long prefix = prefix(trimmed.get(0).lane(), depth);
        LaneBuffer node = read(depth, prefix);
        if (node.childrenEnd() > head.logStart()) {
            for (List<LaneRun> part : byChild(depth, trimmed)) {
                trim(depth + 1, part, logStart);
            }
        }
        if (node.end() > 0 && node.end() <= logStart) {
            write(depth, prefix, LaneBuffer.EMPTY);
        }
    }

    /** Divides the runs of a node at this depth. No part is empty. */
    private static List<List<LaneRun>> byChild(int depth, List<LaneRun> runs) {
        int children = 1 << BITS_PER_LEVEL;
        List<List<LaneRun>> parts = new ArrayList<>(children);
        for (int child = 0; child < children; child++) {
            parts.add(new ArrayList<>());
        }
        for (LaneRun run : runs) {
            parts.get((int) (prefix(run.lane(), depth + 1) % children)).add(run);
        }
        parts.removeIf(List::isEmpty);
        return parts;
    }

    private static long prefix(long lane, int depth) {
        return depth <= 1 ? 0 : lane >>> (Long.SIZE - BITS_PER_LEVEL * (depth - 1));
    }

    private LaneBuffer read(int depth, long prefix) {
        Cached cached = path.get(depth);
        if (cached == null || cached.prefix() != prefix) {
            cached = new Cached(prefix, LaneBuffer.decode(rows.get(LiteLayout.nodeKey(depth, prefix))));
            path.put(depth, cached);
        }
        return cached.node();
    }

    private void write(int depth, long prefix, LaneBuffer node) {
        path.put(depth, new Cached(prefix, node));
        if (node.end() == 0) {
            rows.delete(LiteLayout.nodeKey(depth, prefix));
        } else {
            rows.put(LiteLayout.nodeKey(depth, prefix), node.encode());
        }
    }
}
