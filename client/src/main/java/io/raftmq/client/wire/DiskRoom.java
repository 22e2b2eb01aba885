package io.raftmq.client.wire;

import io.raftmq.client.wire.proto.NodeReport;
import java.util.Locale;

/** The room of a node: how many bytes a copy may still write to it before it would delete messages early or refuse sends. */
public final class DiskRoom {
    private static final int DEFAULT_TRIM_PERCENT = 85;

    private DiskRoom() {}

    /** A node of 0.2.0 does not report its room, which is then estimated for the default {@code disk.trim.percent}. */
    public static long of(NodeReport report) {
        if (report.hasDisk()) {
            return report.getDisk().getRoomBytes();
        }
        long total = report.getDiskTotalBytes();
        long used = total - report.getDiskFreeBytes();
        long room = below(DEFAULT_TRIM_PERCENT, used, total);
        int percent = report.getDiskUsedPercent();
        if (percent > used * 100.0 / Math.max(1, total) + 1) { // the percentage is that of log.max.bytes
            room = Math.min(
                    room,
                    below(DEFAULT_TRIM_PERCENT, report.getLogBytes(), report.getLogBytes() * 100 / (percent + 1)));
        }
        return report.getDiskFull() ? 0 : Math.max(0, room);
    }

    /** Bytes from {@code used} up to a percentage of {@code total}; negative above it. */
    public static long below(int percent, long used, long total) {
        return total - total / 100 * (100 - percent) - used;
    }

    /** The numbers for a refusal. */
    public static String shortfall(int node, long neededBytes, long roomBytes) {
        return "node " + node + " needs " + size(neededBytes) + " and has room for " + size(roomBytes)
                + " below disk.trim.percent";
    }

    private static String size(long bytes) {
        int power = Math.min(4, (63 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10);
        return power == 0
                ? bytes + " B"
                : String.format(
                        Locale.ROOT, "%.1f %siB", bytes / (double) (1L << (10 * power)), "KMGT".charAt(power - 1));
    }
}
