package io.raftmq.client.cli.backup;

import io.raftmq.client.wire.DiskRoom;
import io.raftmq.client.wire.proto.NodeReport;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntUnaryOperator;

/**
 * How much a backup may write to a directory. If that may be on a node's disk, it stays below the node's trim mark. Paths and device
 * names differ between containers, so a file system is taken for a node's if it has about the same size and free space.
 */
final class StoreRoom {
    static final StoreRoom UNLIMITED = new StoreRoom("", () -> Long.MAX_VALUE, 0, "", Duration.ZERO);

    /** For what the node allocates ahead, and writes between two chunks. */
    private static final long MARGIN_BYTES = 64 << 20;

    /** How far two measurements of one file system may differ, or a hundredth of its size. */
    private static final long DRIFT_BYTES = 1L << 30;

    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    interface FreeBytes {
        long get() throws IOException;
    }

    private final String name;
    private final FreeBytes free;
    private final long reserved;
    private final String limit;
    private final Duration timeout;

    private StoreRoom(String name, FreeBytes free, long reserved, String limit, Duration timeout) {
        this.name = name;
        this.free = free;
        this.reserved = reserved;
        this.limit = limit;
        this.timeout = timeout;
    }

    static StoreRoom of(
            String name,
            long total,
            FreeBytes free,
            List<NodeReport> nodes,
            IntUnaryOperator trimPercent,
            Duration timeout)
            throws IOException {
        if (total <= 0) { // some network file systems report no size
            return UNLIMITED;
        }
        long drift = Math.max(DRIFT_BYTES, total / 100);
        long margin = Math.max(total / 100, Math.min(MARGIN_BYTES, total / 16));
        long reserved = 0;
        String limit = "";
        for (NodeReport node : nodes) {
            if (Math.abs(node.getDiskTotalBytes() - total) <= total / 1_000
                    && Math.abs(node.getDiskFreeBytes() - free.get()) <= drift) {
                long needed = total - DiskRoom.below(trimPercent.applyAsInt(node.getNodeId()), 0, total) + margin;
                if (needed > reserved) {
                    reserved = needed;
                    limit = " below disk.trim.percent of node " + node.getNodeId() + ", whose disk it seems to share";
                }
            }
        }
        return new StoreRoom(name, free, reserved, limit, timeout);
    }

    void require(long bytes) throws IOException {
        long room = room();
        if (bytes > room) {
            throw new IOException("the backup needs at least " + Transfer.size(bytes) + " more, and " + name
                    + " has room for " + Transfer.size(room) + limit
                    + ": add space, run raftmq backup prune, or use another store");
        }
    }

    /** As {@link #require}, after waiting up to the timeout. */
    void await(long bytes) throws IOException {
        long began = System.nanoTime();
        while (bytes > room() && System.nanoTime() - began < timeout.toNanos()) {
            Transfer.pause(POLL_NANOS);
        }
        require(bytes);
    }

    private long room() throws IOException {
        return Math.max(0, free.get() - reserved);
    }
}
