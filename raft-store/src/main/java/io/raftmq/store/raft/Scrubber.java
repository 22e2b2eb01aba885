package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.ScrubReport;
import io.raftmq.store.ScrubStep;
import io.raftmq.store.threads.Periodic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a node's scrub passes, one at a time, on a schedule or on request, and tells what is corrupt. Thread-safe. */
public final class Scrubber {
    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);
    /** A node that has just started has its replicas to catch up first. A failed pass is retried after as long. */
    private static final Duration QUIET_TIME = Duration.ofMinutes(10);

    private static final long CHECK_MILLIS = 1_000;

    private final HostResources host;
    private final Map<GroupId, HostedGroup> groups;
    private final Path file;
    private final ScheduledThreadPoolExecutor thread;
    private final LongAdder bytesRead = new LongAdder();
    private volatile ScrubProgress progress;
    private volatile List<String> corruptFiles = List.of();

    private volatile ScrubStep lastStep = (pace, found) -> {};
    private @Nullable ScrubPass current;
    private @Nullable ScrubPass lastRequested;
    private boolean lastAcceptsLoss;
    private long passes;
    private long scheduledRate;
    private long lastAttemptNanos = System.nanoTime();
    private boolean closed;

    Scrubber(HostResources host, Map<GroupId, HostedGroup> groups) {
        this.groups = groups;
        this.host = host;
        this.file = host.options().directory().resolve("scrub");
        this.progress = ScrubProgress.read(file).orElse(new ScrubProgress(false, System.currentTimeMillis(), 0));
        this.thread = new ScheduledThreadPoolExecutor(1, task -> {
            Thread scrubbing =
                    new Thread(task, "raft-scrub-" + host.options().self().port());
            scrubbing.setDaemon(true);
            return scrubbing;
        });
    }

    /** From now on a pass begins {@code interval} after the last one ended. To be called once at most. */
    public synchronized void schedule(Duration interval, long bytesPerSecond) {
        requirePositive(bytesPerSecond);
        scheduledRate = bytesPerSecond;
        thread.execute(() -> save(progress));
        Periodic.start(thread, () -> beginIfDue(interval), CHECK_MILLIS, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }

    /** Ends each pass with this step. */
    public void endPassesWith(ScrubStep step) {
        lastStep = step;
    }

    /** Changes the rate of scheduled passes, including one that is running. */
    public synchronized void scheduledRate(long bytesPerSecond) {
        requirePositive(bytesPerSecond);
        scheduledRate = bytesPerSecond;
        if (current != null && !current.isRequested()) {
            current.rate(bytesPerSecond);
        }
    }

    /**
     * Begins a full pass now, in place of a scheduled one that runs. If a requested pass runs already, that one goes on at this rate.
     *
     * @throws IllegalStateException if the store is closed
     */
    public ScrubReport request(long bytesPerSecond) {
        return request(bytesPerSecond, false);
    }

    /** The same; with {@code acceptLoss} it gives up entries that no replica has. A running pass that differs in this is replaced. */
    public synchronized ScrubReport request(long bytesPerSecond, boolean acceptLoss) {
        requirePositive(bytesPerSecond);
        if (closed) {
            throw new IllegalStateException("the store is closed");
        }
        if (current != null && current.isRequested() && acceptLoss == lastAcceptsLoss) {
            current.rate(bytesPerSecond);
            return current.report();
        }
        if (current != null) {
            current.cancel();
        }
        lastAcceptsLoss = acceptLoss;
        lastRequested = begin(true, bytesPerSecond, 0);
        return lastRequested.report();
    }

    /** The last pass that was requested since the store was opened, finished or not. */
    public synchronized Optional<ScrubReport> lastRequested() {
        return Optional.ofNullable(lastRequested).map(ScrubPass::report);
    }

    /** How long ago the last full pass ended or, if none has, the scrub first ran on this directory. */
    public Duration age() {
        return Duration.ofMillis(Math.max(0, System.currentTimeMillis() - progress.sinceMillis()));
    }

    /** Bytes that passes have read since the store was opened. */
    public long bytesRead() {
        return bytesRead.sum();
    }

    /** Sets where repairs look for an entry that no peer has. */
    public void repairFrom(EntryArchive archive) {
        host.repairs().useArchive(archive);
    }

    /** Entries repaired since the store was opened, whoever found them corrupt. */
    public long entriesRepaired() {
        return host.repairs().repairedCount();
    }

    /** Corrupt entries that could not be repaired so far, with the reason; about a thousand at most. */
    public Map<CorruptEntry, String> unrepairedEntries() {
        return host.repairs().unrepaired();
    }

    /** The corrupt files, other than segments, that the latest pass found and could not repair; a sentence each. */
    public List<String> corruptFiles() {
        return corruptFiles;
    }

    private static void requirePositive(long bytesPerSecond) {
        if (bytesPerSecond <= 0) {
            throw new IllegalArgumentException("a scrub's rate must be positive, not " + bytesPerSecond);
        }
    }

    private synchronized void beginIfDue(Duration interval) {
        ScrubProgress last = progress;
        long age = System.currentTimeMillis() - last.sinceMillis();
        boolean due = !last.everCompleted() || last.resumeAt() > 0 || age < 0 || age >= interval.toMillis();
        long quiet = Math.min(QUIET_TIME.toNanos(), interval.toNanos());
        if (due && current == null && !closed && System.nanoTime() - lastAttemptNanos >= quiet) {
            begin(false, scheduledRate, last.resumeAt());
        }
    }

    private ScrubPass begin(boolean requested, long bytesPerSecond, long resumeAt) {
        ScrubPass pass = new ScrubPass(host, ++passes, requested, bytesPerSecond, bytesRead);
        if (requested && lastAcceptsLoss) {
            pass.acceptLossIn(groups);
        }
        current = pass;
        thread.execute(() -> run(pass, resumeAt));
        return pass;
    }

    private void run(ScrubPass pass, long resumeAt) {
        try {
            pass.run(resumeAt, position -> {
                corruptFiles = pass.corruptFiles();
                save(new ScrubProgress(progress.everCompleted(), progress.sinceMillis(), position));
            });
            corruptFiles = pass.corruptFiles();
            pass.run(lastStep);
            save(new ScrubProgress(true, System.currentTimeMillis(), 0));
            ScrubReport report = pass.report();
            LOG.info(
                    "scrub: a pass read {} bytes; {} entries were repaired, {} findings were not",
                    report.bytesRead(),
                    report.entriesRepaired(),
                    report.unrepaired());
        } catch (CancellationException e) {
            pass.cancelled();
        } catch (RuntimeException | OutOfMemoryError e) {
            pass.found(new ScrubFinding("the pass failed before it had read everything: " + e, false));
        } finally {
            ended(pass);
        }
    }

    private synchronized void ended(ScrubPass pass) {
        pass.finish();
        lastAttemptNanos = System.nanoTime();
        if (current == pass) {
            current = null;
        }
    }

    private void save(ScrubProgress now) {
        progress = now;
        try {
            now.write(file);
        } catch (IOException e) {
            LOG.warn("scrub: {} cannot be written; a restart will repeat part of the pass: {}", file, e.toString());
        }
    }

    /** Returns once no pass reads any more. */
    void close() {
        synchronized (this) {
            closed = true;
            if (current != null) {
                current.cancel();
            }
        }
        thread.shutdown();
        try {
            if (!thread.awaitTermination(1, TimeUnit.MINUTES)) {
                LOG.warn("scrub: a pass has not stopped after a minute");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
