package io.raftmq.store.commitlog.write;

import io.raftmq.store.FaultHandler;
import io.raftmq.store.commitlog.api.LogFullException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What the log's writer does, as steps that a test can take by hand. After a failed write or sync nothing more is
 * written: the page cache cannot be believed, so the process is to end.
 */
public final class LogCore {
    private static final Logger LOG = LoggerFactory.getLogger(LogCore.class);

    /** Dead segments go at once. Nearly dead ones are looked for less often: they may die without being copied. */
    private static final int STEPS_A_LOOK = 25;

    private static final int STEPS_A_LOOK_UNDER_PRESSURE = 5;

    private final LogWriter writer;
    private final Reclaimer reclaimer;
    private final VoteFile votes;
    private final ReclaimPressure pressure;
    private final FaultHandler faults;
    private final List<ReclaimRequest> reclaims = new ArrayList<>();
    private long steps;
    private boolean emptying;
    /** Rises when a step begins and when it ends, so it is odd during one. */
    private final AtomicLong stepMarks = new AtomicLong();

    private @Nullable Throwable failure;

    public LogCore(
            LogWriter writer, Reclaimer reclaimer, VoteFile votes, ReclaimPressure pressure, FaultHandler faults) {
        this.writer = writer;
        this.reclaimer = reclaimer;
        this.votes = votes;
        this.pressure = pressure;
        this.faults = faults;
    }

    /** Carries out everything that waits at once. Requests to reclaim end in later steps. */
    void execute(List<Request> requests) {
        List<VoteRequest> ballots = new ArrayList<>();
        List<LogRequest> writes = new ArrayList<>(requests.size());
        List<SyncRequest> syncs = new ArrayList<>();
        for (Request request : requests) {
            if (failure != null) {
                request.fail(new IllegalStateException("the log has failed and accepts no more writes", failure));
            } else if (request instanceof VoteRequest ballot) {
                ballots.add(ballot);
            } else if (request instanceof ExclusiveTask task) {
                run(task.what, List.of(task), task::run);
            } else if (request instanceof SyncRequest sync) {
                syncs.add(sync);
            } else if (request instanceof ReclaimRequest reclaim) {
                reclaim.begin(reclaimer.freed());
                reclaimer.retryStuck();
                reclaims.add(reclaim);
            } else if (request instanceof LogRequest write) {
                writes.add(write);
                if (write instanceof MarkerRequest marker && marker.erases()) {
                    reclaimer.retryStuck(); // what could not be moved goes
                }
            }
        }
        if (!ballots.isEmpty()) {
            run("writing votes", ballots, () -> votes.write(ballots));
        }
        if (!writes.isEmpty()) {
            run("writing the log", writes, () -> writer.write(writes));
        }
        if (!syncs.isEmpty()) {
            run("fsyncing the log", syncs, writer::settle);
        }
    }

    /** Whether bytes wait for a sync that nobody waits for. */
    boolean dirty() {
        return writer.dirty();
    }

    void sync() {
        run("fsyncing the log", List.of(), writer::sync);
    }

    /** Nothing came for a while. */
    public void idle() {
        run("writing the log", List.of(), writer::prove);
    }

    /** The last step: leaves everything synced, and provably so. */
    public void finish() {
        run("closing the log", List.of(), writer::finish);
    }

    boolean reclaimAsked() {
        return !reclaims.isEmpty();
    }

    /**
     * Does a bounded piece of giving space back.
     *
     * @return whether there is more to do
     */
    public boolean reclaim() {
        boolean[] more = new boolean[1];
        run("reclaiming space", reclaims, () -> {
            try {
                more[0] = reclaimer.step(shareToEmpty());
            } catch (LogFullException full) {
                LOG.warn("log: space cannot be reclaimed: {}", full.getMessage());
            }
        });
        emptying = more[0];
        if (!emptying) {
            reclaims.forEach(request -> request.end(reclaimer.freed()));
            reclaims.clear();
        }
        return emptying;
    }

    /** The greatest live share at which a segment is emptied in this step; 0: only dead ones go. */
    private double shareToEmpty() {
        double worthEmptying = pressure.maxLiveShare();
        int stepsALook = pressure.isFelt(worthEmptying) ? STEPS_A_LOOK_UNDER_PRESSURE : STEPS_A_LOOK;
        boolean look = emptying || steps++ % stepsALook == 0;
        double share = look ? worthEmptying : 0;
        for (ReclaimRequest request : reclaims) {
            share = Math.max(share, request.maxLiveShare);
        }
        return share;
    }

    /** See {@link io.raftmq.store.commitlog.CommitLog#operationInProgress}. */
    public long stepInProgress() {
        long marks = stepMarks.get();
        return marks % 2 == 0 ? 0 : marks;
    }

    private interface Step {
        void run() throws IOException;
    }

    private void run(String what, List<? extends Request> requests, Step step) {
        if (failure != null) {
            requests.forEach(
                    request -> request.fail(new IllegalStateException(what + ": the log has failed", failure)));
            return;
        }
        stepMarks.incrementAndGet();
        try {
            step.run();
        } catch (Throwable e) {
            failure = e;
            requests.forEach(request -> request.fail(new IllegalStateException(what + " failed", e)));
            faults.fatal(what, e);
            return;
        } finally {
            stepMarks.incrementAndGet();
        }
        for (Request request : requests) {
            if (!(request instanceof ReclaimRequest)) {
                request.complete();
            }
        }
    }
}
