package io.raftmq.store.raft;

import io.raftmq.store.CorruptEntry;
import io.raftmq.store.GroupId;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.ScrubReport;
import io.raftmq.store.ScrubStep;
import io.raftmq.store.commitlog.LogScrub;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One pass over a node's files at a bounded rate. Run by one thread; any may cancel it or read its report. */
final class ScrubPass {
    private static final Logger LOG = LoggerFactory.getLogger(ScrubPass.class);
    private static final int MAX_FINDINGS = 100;
    /** Time spent on other things, such as a repair, is made up for by no longer a burst than this. */
    private static final long MAX_CREDIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final HostResources host;
    private final long number;
    private final boolean requested;
    private final LongAdder totalBytes;
    private final CountDownLatch cancelled = new CountDownLatch(1);
    private final long repairedBefore;
    private volatile long bytesPerSecond;
    private volatile Map<GroupId, HostedGroup> mayGiveUp = Map.of();
    private long dueNanos = System.nanoTime();

    private final List<ScrubFinding> findings = new ArrayList<>();
    private final List<String> corruptFiles = new ArrayList<>();
    private long bytes;
    private long unrepaired;
    private long repairedAtEnd = -1;

    /** @param requested whether an operator asked for it */
    ScrubPass(HostResources host, long number, boolean requested, long bytesPerSecond, LongAdder totalBytes) {
        this.host = host;
        this.number = number;
        this.requested = requested;
        this.bytesPerSecond = bytesPerSecond;
        this.totalBytes = totalBytes;
        this.repairedBefore = host.repairs().repairedCount();
    }

    boolean isRequested() {
        return requested;
    }

    void rate(long newBytesPerSecond) {
        bytesPerSecond = newBytesPerSecond;
    }

    /** Has the pass give up those entries of these groups that no replica has. To be called before it runs. */
    void acceptLossIn(Map<GroupId, HostedGroup> groups) {
        mayGiveUp = groups;
    }

    void cancel() {
        cancelled.countDown();
    }

    /**
     * Checks the vote journal, the state, and the segments that exist now.
     *
     * @param resumeAt segments before this position are skipped
     * @param reached told the position of each segment before it is read
     * @throws CancellationException if it was cancelled
     */
    void run(long resumeAt, LongConsumer reached) {
        LogScrub log = host.commitLog().scrub();
        LogScrub.Pass pass = new LogScrub.Pass(this::pace, this::repair, this::found);
        log.votes(new LogScrub.Pass(this::pace, this::repair, this::foundInFile));
        host.state().scrub().run(this::pace, this::foundInFile);
        for (long start : log.segments()) {
            if (start >= resumeAt) {
                reached.accept(start);
                log.segment(start, pass);
            }
        }
    }

    void run(ScrubStep step) {
        step.run(!mayGiveUp.isEmpty(), this::pace, this::found);
    }

    /** It ended early, and must not look clean. */
    void cancelled() {
        note(new ScrubFinding("the pass was stopped before it had read everything", false));
    }

    synchronized void finish() {
        repairedAtEnd = host.repairs().repairedCount();
    }

    synchronized ScrubReport report() {
        boolean finished = repairedAtEnd >= 0;
        long repaired = finished ? repairedAtEnd : host.repairs().repairedCount();
        return new ScrubReport(number, finished, bytes, repaired - repairedBefore, unrepaired, findings);
    }

    /** What it found and could not repair outside the segments. */
    synchronized List<String> corruptFiles() {
        return List.copyOf(corruptFiles);
    }

    private boolean repair(CorruptEntry entry) {
        pace(0);
        EntryRepairs.Outcome outcome = host.repairs().repair(entry).join();
        String failure = outcome.failure();
        if (failure != null && mayGiveUp.get(entry.group()) instanceof RunningGroup group && group.inAction()) {
            ScrubFinding finding = group.lostEntries().giveUp(entry, outcome);
            found(finding);
            return finding.repaired();
        }
        String what = failure == null ? " was corrupt and has been repaired" : " is corrupt: " + failure;
        note(new ScrubFinding(entry + what, failure == null));
        return failure == null;
    }

    private synchronized void foundInFile(ScrubFinding finding) {
        found(finding);
        if (!finding.repaired() && corruptFiles.size() < MAX_FINDINGS) {
            corruptFiles.add(finding.description());
        }
    }

    /** Also called for a pass that failed, which must not look clean. */
    void found(ScrubFinding finding) {
        if (finding.repaired()) {
            LOG.warn("scrub: {}", finding.description());
        } else {
            LOG.error("scrub: {}", finding.description());
        }
        note(finding);
    }

    private synchronized void note(ScrubFinding finding) {
        unrepaired += finding.repaired() ? 0 : 1;
        if (findings.size() < MAX_FINDINGS) {
            findings.add(finding);
        }
    }

    private void pace(long read) {
        synchronized (this) {
            bytes += read;
        }
        totalBytes.add(read);
        long now = System.nanoTime();
        dueNanos = now + Math.max(dueNanos - now, -MAX_CREDIT_NANOS) + (long) (read * 1e9 / bytesPerSecond);
        try {
            if (cancelled.await(dueNanos - now, TimeUnit.NANOSECONDS)) {
                throw new CancellationException();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException();
        }
    }
}
