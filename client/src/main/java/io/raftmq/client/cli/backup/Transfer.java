package io.raftmq.client.cli.backup;

import io.raftmq.client.wire.text.Counts;
import io.raftmq.client.wire.text.Sizes;
import java.io.InterruptedIOException;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Limits the rate of a backup, restore or verification, and reports its progress. Not thread-safe. */
public final class Transfer {
    /** Slower reads would let a node's session expire. */
    private static final long MIN_RATE = 64 << 10;

    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final long bytesPerSecond;
    private final Consumer<String> progress;
    private long paidUntilNanos = System.nanoTime();
    private long reportedNanos = System.nanoTime();
    private String phase = "";
    private int partitions;
    private int done;
    private long bytes;

    /** @param bytesPerSecond negative for no limit */
    public Transfer(long bytesPerSecond, Consumer<String> progress) {
        if (bytesPerSecond >= 0 && bytesPerSecond < MIN_RATE) {
            throw new IllegalArgumentException("--rate must be at least " + Sizes.format(MIN_RATE) + ", or none");
        }
        this.bytesPerSecond = bytesPerSecond;
        this.progress = progress;
    }

    public static String size(long bytes) {
        return bytes < 1 << 20
                ? (bytes + 1023) / 1024 + " KiB"
                : String.format(Locale.ROOT, "%.1f MiB", bytes / 1048576.0);
    }

    void begin(String newPhase, int ofPartitions) {
        phase = newPhase;
        partitions = ofPartitions;
        done = 0;
        bytes = 0;
    }

    /** Counts these bytes, and waits until the rate allows them. Idle time earns no burst. */
    void moved(int count) throws InterruptedIOException {
        bytes += count;
        report();
        if (bytesPerSecond > 0) {
            long now = System.nanoTime();
            long wait = Math.max(0, paidUntilNanos + TimeUnit.SECONDS.toNanos(count) / bytesPerSecond - now);
            paidUntilNanos = now + wait;
            pause(wait);
        }
    }

    void partitionDone() {
        done++;
        report();
    }

    static void pause(long nanos) throws InterruptedIOException {
        try {
            TimeUnit.NANOSECONDS.sleep(nanos);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    private void report() {
        if (System.nanoTime() - reportedNanos >= REPORT_NANOS) {
            reportedNanos = System.nanoTime();
            progress.accept(phase + ": " + done + " of " + Counts.of(partitions, "partition") + ", " + size(bytes));
        }
    }
}
