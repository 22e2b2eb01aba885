package io.raftmq.store.transport;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Flow control toward one node of the other site. All partitions share one window and take turns on one thread, so a slow link holds
 * little memory, and no event loop reads the log for it. Thread-safe.
 */
final class SiteLink implements AutoCloseable {
    static final long WINDOW_BYTES = 8 << 20;

    /** Batches entries, so that a replicator's few requests in flight cover a long round trip. */
    static final long ROUND_MILLIS = 10;

    /** A request may wait behind a whole window. A dead peer is found by the connection's own timeout. */
    static final long TIMEOUT_MILLIS = 60_000;

    private static final Logger LOG = LoggerFactory.getLogger(SiteLink.class);

    private final ScheduledExecutorService thread;
    private final LongSupplier bytesInFlight;
    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private boolean scheduled;

    SiteLink(ScheduledExecutorService thread, LongSupplier bytesInFlight) {
        this.thread = thread;
        this.bytesInFlight = bytesInFlight;
    }

    Executor executor() {
        return thread;
    }

    boolean hasRoom() {
        return bytesInFlight.getAsLong() < WINDOW_BYTES;
    }

    /** Runs {@code sender} once, after those that already wait, when the window has room. */
    synchronized void requestTurn(Runnable sender) {
        waiting.add(sender);
        schedule();
    }

    private synchronized void schedule() {
        if (scheduled || waiting.isEmpty()) {
            return;
        }
        scheduled = true;
        try {
            var unused = thread.schedule(this::round, ROUND_MILLIS, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException closing) {
            LOG.debug("no more entries are sent to the other site: the transport is closing");
        }
    }

    private void round() {
        try {
            for (int turns = beginRound(); turns > 0 && hasRoom(); turns--) {
                next().run();
            }
        } catch (RuntimeException | Error e) {
            LOG.error("sending entries to the other site failed", e);
        } finally {
            schedule();
        }
    }

    private synchronized int beginRound() {
        scheduled = false;
        return waiting.size();
    }

    private synchronized Runnable next() {
        Runnable first = waiting.iterator().next();
        waiting.remove(first);
        return first;
    }

    @Override
    public void close() {
        thread.shutdown();
    }
}
