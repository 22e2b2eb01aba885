package io.raftmq.broker.replica.runtime;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Lets the partitions of one event loop propose their small entries together, so that they share one socket write per peer and
 * one fsync per node. While fewer than {@link #CONCURRENCY} records are in flight, an entry is proposed at once. Otherwise it
 * stays open until the round in flight has come back. The clients that this round acknowledged usually send again at once, so the
 * next round lingers for them. Owned by the event loop.
 */
final class ProposalRounds {
    static final int CONCURRENCY = 4;

    /** No entry waits longer, whatever becomes of the round before it. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A round lingers no longer than this, and no longer than the one before it took. */
    static final long MAX_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final EventExecutor loop;

    /** With the number of records in each one's open entry. */
    private final Map<Member, Integer> waiting = new LinkedHashMap<>();

    private int waitingRecords;
    private Round current = new Round();

    /** The number of waiting records that ends the linger; 0 if there is none. */
    private int awaitedRecords;

    private @Nullable Future<?> deadline;
    private long deadlineNanos;

    /** A partition that waits for the next round. */
    interface Member {
        /** It may propose one entry now. Must not call back before it returns. */
        void release();
    }

    /** Entries that are in flight together. */
    final class Round {
        private int inFlight;
        private int peak;
        private long startNanos;
        private boolean anyCameBack;

        /** Once an entry has come back: until when slower ones are waited for. */
        private long overdueNanos;

        /** An entry of this round was committed, or has failed. */
        void cameBack(int records) {
            inFlight -= records;
            if (this != current) {
                return;
            }
            long took = now() - startNanos;
            if (inFlight == 0) {
                finished(peak, took);
            } else if (!anyCameBack) {
                anyCameBack = true;
                overdueNanos = now() + Math.max(took, MAX_LINGER_NANOS);
                if (!waiting.isEmpty()) {
                    releaseWithin(patience());
                }
            }
        }

        private long patience() {
            return anyCameBack && inFlight > 0 ? Math.min(MAX_WAIT_NANOS, overdueNanos - now()) : MAX_WAIT_NANOS;
        }
    }

    ProposalRounds(EventExecutor loop) {
        this.loop = loop;
    }

    /** Whether an open entry of so many records may be proposed now. If not, its partition is released later. */
    boolean admits(Member member, int records) {
        if (waiting.isEmpty() && awaitedRecords == 0 && current.inFlight < CONCURRENCY) {
            return true;
        }
        Integer before = waiting.put(member, records);
        waitingRecords += records - (before == null ? 0 : before);
        if (awaitedRecords > 0 && waitingRecords >= awaitedRecords) {
            release();
        } else {
            releaseWithin(current.patience());
        }
        return false;
    }

    /** Counts an entry that is being proposed, and returns the round that must be told when it comes back. */
    Round proposed(int records) {
        Round round = current;
        if (round.inFlight == 0) {
            round.startNanos = now();
            round.peak = 0;
            round.anyCameBack = false;
        }
        round.inFlight += records;
        round.peak = Math.max(round.peak, round.inFlight);
        return round;
    }

    private void finished(int records, long tookNanos) {
        if (records >= CONCURRENCY) {
            // Not for all of them: some clients move on to a partition elsewhere.
            awaitedRecords = waitingRecords + records * 3 / 4;
            releaseWithin(Math.min(tookNanos, MAX_LINGER_NANOS));
        } else if (!waiting.isEmpty()) {
            release();
        }
    }

    private void releaseWithin(long nanos) {
        long at = now() + nanos;
        if (deadline != null) {
            if (at - deadlineNanos >= 0) {
                return;
            }
            deadline.cancel(false);
        }
        deadlineNanos = at;
        deadline = loop.schedule(this::release, nanos, TimeUnit.NANOSECONDS);
    }

    /** Starts the next round. Entries that are still in flight hold up nothing from now on. */
    private void release() {
        if (deadline != null) {
            deadline.cancel(false);
            deadline = null;
        }
        List<Member> released = List.copyOf(waiting.keySet());
        waiting.clear();
        waitingRecords = 0;
        awaitedRecords = 0;
        current = new Round();
        released.forEach(Member::release);
    }

    private long now() {
        return loop.ticker().nanoTime();
    }
}
