package io.raftmq.broker.replica.runtime;

import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Lets the partitions of a node propose their small entries together, so that they share one socket write per peer and
 * one fsync per node. While fewer than {@link #CONCURRENCY} records are in flight, an entry is proposed at once. Otherwise it
 * stays open until the round in flight has come back. The clients that this round acknowledged usually send again at once, so the
 * next round lingers for them. Thread-safe; a member calls it on its own event loop.
 */
final class ProposalRounds {
    static final int CONCURRENCY = 4;

    /** No entry waits longer, whatever becomes of the round before it. */
    static final long MAX_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** A round lingers no longer than this, and no longer than the one before it took. */
    static final long MAX_LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    /** With the number of records in each one's open entry. */
    private final Map<Member, Integer> waiting = new LinkedHashMap<>();

    private int waitingRecords;
    private Round current = new Round();

    /** The number of waiting records that ends the linger; 0 if there is none. */
    private int awaitedRecords;

    /** The earliest one starts the next round. Each loop has its own, so that a stalled loop holds up no other. */
    private final Map<EventExecutor, Deadline> deadlines = new HashMap<>();

    private record Deadline(long atNanos, Future<?> timer) {}

    /** A partition that waits for the next round. */
    interface Member {
        /** It may propose one entry now, and must then call {@link Round#started}. Called on any event loop. */
        void release(Round round);
    }

    /** Entries that are in flight together. */
    final class Round {
        /** The released members whose loops have yet to propose, with their records. These count as in flight. */
        private final Map<Member, Integer> starting = new HashMap<>(waiting);

        private int startingRecords = waitingRecords;
        private int inFlight;
        private int peak;
        private long startNanos;
        private boolean anyCameBack;

        /** Once an entry has come back: until when slower ones are waited for. */
        private long overdueNanos;

        /** A released member has proposed its entry, or had none. */
        void started(EventExecutor loop, Member member) {
            if (countStart(loop, this, member)) {
                release(this);
            }
        }

        private int records() {
            return inFlight + startingRecords;
        }

        /** An entry of this round was committed, or has failed. */
        void cameBack(EventExecutor loop, int records) {
            if (subtract(loop, this, records)) {
                release(this);
            }
        }

        private long patience(long now) {
            return anyCameBack && records() > 0 ? Math.min(MAX_WAIT_NANOS, overdueNanos - now) : MAX_WAIT_NANOS;
        }
    }

    /** Whether an open entry of so many records may be proposed now. If not, its partition is released later. */
    boolean admits(EventExecutor loop, Member member, int records) {
        Round ended;
        synchronized (this) {
            if (waiting.isEmpty() && awaitedRecords == 0 && current.records() < CONCURRENCY) {
                return true;
            }
            Integer before = waiting.put(member, records);
            waitingRecords += records - (before == null ? 0 : before);
            if (awaitedRecords == 0 || waitingRecords < awaitedRecords) {
                releaseWithin(loop, current.patience(now(loop)));
                return false;
            }
            ended = current;
        }
        release(ended);
        return false;
    }

    /** Counts an entry that is being proposed, and returns the round that must be told when it comes back. */
    synchronized Round proposed(EventExecutor loop, int records) {
        Round round = current;
        if (round.peak == 0 || round.records() == 0) {
            round.startNanos = now(loop);
            round.peak = 0;
            round.anyCameBack = false;
        }
        round.inFlight += records;
        round.peak = round.starting.isEmpty() ? Math.max(round.peak, round.inFlight) : round.peak + records;
        return round;
    }

    /** Returns whether the next round starts at once. */
    private synchronized boolean subtract(EventExecutor loop, Round round, int records) {
        round.inFlight -= records;
        if (round != current) {
            return false;
        }
        long now = now(loop);
        long took = now - round.startNanos;
        if (round.records() == 0) {
            return finish(loop);
        }
        if (!round.anyCameBack) {
            round.anyCameBack = true;
            round.overdueNanos = now + Math.max(took, MAX_LINGER_NANOS);
            if (!waiting.isEmpty()) {
                releaseWithin(loop, round.patience(now));
            }
        }
        return false;
    }

    /** Returns whether the next round starts at once. */
    private synchronized boolean countStart(EventExecutor loop, Round round, Member member) {
        round.startingRecords -= Objects.requireNonNull(round.starting.remove(member));
        // It may have asked again for the entry that it has now proposed.
        waitingRecords -= Objects.requireNonNullElse(waiting.remove(member), 0);
        return round == current && round.records() == 0 && finish(loop);
    }

    /** Nothing of the current round is in flight any more. Returns whether the next one starts at once. */
    private boolean finish(EventExecutor loop) {
        if (current.peak < CONCURRENCY) {
            return !waiting.isEmpty();
        }
        // Not for all of them: some clients move on to a partition elsewhere.
        awaitedRecords = waitingRecords + current.peak * 3 / 4;
        releaseWithin(loop, Math.min(now(loop) - current.startNanos, MAX_LINGER_NANOS));
        return false;
    }

    private void releaseWithin(EventExecutor loop, long nanos) {
        long at = now(loop) + nanos;
        Deadline known = deadlines.get(loop);
        if (known != null) {
            if (at - known.atNanos() >= 0) {
                return;
            }
            known.timer().cancel(false);
        }
        Round round = current;
        deadlines.put(loop, new Deadline(at, loop.schedule(() -> release(round), nanos, TimeUnit.NANOSECONDS)));
    }

    /** Starts the next round, unless another loop just has. Entries that are still in flight hold up nothing from now on. */
    private void release(Round ended) {
        Round next;
        List<Member> released;
        List<Deadline> obsolete;
        synchronized (this) {
            if (ended != current) {
                return;
            }
            obsolete = List.copyOf(deadlines.values());
            deadlines.clear();
            released = List.copyOf(waiting.keySet());
            next = new Round();
            waiting.clear();
            waitingRecords = 0;
            awaitedRecords = 0;
            current = next;
        }
        // Outside the lock, since waking another loop takes a system call.
        obsolete.forEach(deadline -> deadline.timer().cancel(false));
        released.forEach(member -> member.release(next));
    }

    private static long now(EventExecutor loop) {
        return loop.ticker().nanoTime();
    }
}
