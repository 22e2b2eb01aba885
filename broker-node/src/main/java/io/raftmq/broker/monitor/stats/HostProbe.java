package io.raftmq.broker.monitor.stats;

import io.raftmq.client.wire.proto.HostState;
import io.raftmq.store.Durations;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** Measures file descriptors and recent log write times for a node's report. Blocks; used by one thread. */
final class HostProbe {
    private static final long WINDOW_NANOS = Duration.ofMinutes(5).toNanos();

    /** Listing the descriptors takes long on a node with many connections. */
    private static final long COUNT_NANOS = Duration.ofSeconds(5).toNanos();

    private static final String FILE_LIMIT = "Max open files";

    private final Durations writes;
    private long[] older = new long[Durations.bounds().length];
    private long[] newer = older;
    private long newerNanos;
    private long countedNanos;
    private long openFiles;
    private long maxOpenFiles;

    HostProbe(Durations writes, long nowNanos) {
        this.writes = writes;
        newerNanos = nowNanos;
        countedNanos = nowNanos - COUNT_NANOS;
    }

    HostState.Builder read(long nowNanos) {
        if (nowNanos - countedNanos >= COUNT_NANOS) {
            countedNanos = nowNanos;
            countFiles();
        }
        long[] counts = writes.counts();
        if (nowNanos - newerNanos >= WINDOW_NANOS) {
            older = newer;
            newer = counts;
            newerNanos = nowNanos;
        }
        long[] recent = new long[counts.length];
        Arrays.setAll(recent, bucket -> counts[bucket] - older[bucket]);
        long total = Arrays.stream(recent).sum();
        int bucket = recent.length - 1;
        for (long slower = recent[bucket]; bucket > 0 && slower * 100 <= total; ) {
            slower += recent[--bucket];
        }
        return HostState.newBuilder()
                .setOpenFiles(openFiles)
                .setMaxOpenFiles(maxOpenFiles)
                .setLogWrites(total)
                .setLogWriteP99Micros(bucket == 0 ? 0 : Math.round(Durations.bounds()[bucket - 1] * 1e6));
    }

    /** From /proc, since loading JMX would slow every start. */
    private void countFiles() {
        try {
            maxOpenFiles = Files.readAllLines(Path.of("/proc/self/limits")).stream()
                    .filter(line -> line.startsWith(FILE_LIMIT))
                    .mapToLong(line -> Long.parseLong(
                            line.substring(FILE_LIMIT.length()).strip().split(" ", 2)[0]))
                    .findFirst()
                    .orElse(0);
            String[] open = new File("/proc/self/fd").list();
            openFiles = open == null ? openFiles : open.length;
        } catch (IOException | NumberFormatException notLinuxOrNoDescriptorLeft) {
            // The previous figures stand.
        }
    }
}
