package io.raftmq.broker.cluster.clock;

import io.netty.util.concurrent.DefaultEventExecutor;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.threads.Periodic;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.TimeUnit;
import java.util.function.LongUnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The time that most nodes' clocks show, and this node's {@link Uptime} by it. That is kept in the data directory, so that after a restart a
 * partition that was merely idle is told from a jump in time. Thread-safe.
 */
public final class ClusterClock implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterClock.class);
    private static final String FILE = "uptime";
    private static final long SAVE_EVERY_SECONDS = 15;
    private static final long PRECISION_MS = 500;

    private final Path file;
    private final LongUnaryOperator medianMs;
    private final EventExecutor thread = new DefaultEventExecutor(new DefaultThreadFactory("node-clock", true));
    private volatile Uptime uptime = Uptime.NONE;
    /** When this node's clock last agreed with the median, by that clock. */
    private volatile long agreedAtMs;

    /** The last result minus the monotonic clock at that time. */
    private volatile long baseMs = System.currentTimeMillis() - monotonicMs();

    /** @param medianMs its argument is the time to keep if two halves of the clocks disagree */
    public ClusterClock(Path directory, LongUnaryOperator medianMs) {
        this.file = directory.resolve(FILE);
        this.medianMs = medianMs;
    }

    /** @param hadRecord whether an earlier run of this node must have left the file */
    public void start(boolean hadRecord) {
        if (Files.exists(file)) {
            try {
                uptime = Uptime.parse(Files.readString(file));
            } catch (IOException | NumberFormatException e) {
                LOG.warn("{} cannot be read, and will be replaced: {}", file, e.toString());
            }
        }
        if (hadRecord && uptime.periods().isEmpty()) {
            uptime = Uptime.LOST;
        }
        Periodic.start(thread, this::save, 0, SAVE_EVERY_SECONDS, TimeUnit.SECONDS);
    }

    /** This node's clock unless it is wrong, since the median varies with the network's latency. */
    public long nowMs() {
        long ownMs = System.currentTimeMillis();
        if (Math.abs(ownMs - agreedAtMs) > PRECISION_MS) {
            long elapsedMs = monotonicMs();
            long median = medianMs.applyAsLong(baseMs + elapsedMs);
            if (Math.abs(median - ownMs) > PRECISION_MS) {
                baseMs = median - elapsedMs;
                return median;
            }
            baseMs = ownMs - elapsedMs;
            agreedAtMs = ownMs;
        }
        return ownMs;
    }

    private static long monotonicMs() {
        return System.nanoTime() / 1_000_000;
    }

    public Uptime uptime() {
        return uptime.seeing(nowMs());
    }

    private void save() {
        uptime = uptime();
        try {
            Files.move(
                    Files.writeString(file.resolveSibling(FILE + ".new"), uptime.text()),
                    file,
                    StandardCopyOption.ATOMIC_MOVE);
        } catch (IOException e) {
            throw new UncheckedIOException(file + " cannot be written", e);
        }
    }

    @Override
    public void close() {
        if (!thread.shutdownGracefully(0, 0, TimeUnit.SECONDS).awaitUninterruptibly(5, TimeUnit.SECONDS)) {
            LOG.warn("a write of {} is stuck; abandoning its thread", file);
        }
    }
}
