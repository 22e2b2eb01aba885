package io.raftmq.store.transport.liveness;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;

/**
 * Lets a node's replicas stand for election a few at a time. A node that dies leaves thousands of groups without a leader
 * together; if all of them asked for votes at once, the answers would come too late, all would ask again, and no end would
 * come of it. Whoever is first in its group's line goes before those who are only next: most of these find a leader before
 * their turn comes. Who tried in vain goes behind them, or those who cannot win would keep out those who can. A replica waits
 * for one turn at a time, so the line is never longer than there are replicas. For one thread; time is given.
 *
 * <p>Busy groups have a queue of their own, and never wait for an idle group's turn to end. Idle groups always keep a few turns.
 */
final class ElectionTurns {
    /** Twice as many as a node has threads that ask for votes, so these never wait for work. */
    static final int AT_ONCE = 2 * ElectionDirector.WORKERS;
    /** The turns that idle groups have however many busy ones wait. */
    static final int RESERVED = AT_ONCE / 8;
    /** After its election a busy group still has to commit an entry and to be found by its clients. */
    static final long RECOVERY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** Within this the other voters have answered, or it comes to nothing. */
    static final long ANSWERED_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Nobody keeps others waiting for longer, even if JRaft goes on asking for votes. */
    static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Who may stand. */
    interface Candidate {
        /** Whether it has found a leader, leads, or has stopped. */
        boolean isSettled();

        /** Whether clients are likely to be waiting for its group. */
        boolean isBusy();

        /** Whether it waits for votes, beyond the question whether it would get any. */
        boolean isAskingForVotes();

        /** Whether so many voters would refuse that this attempt comes to nothing. */
        boolean isRefused();

        /** Its turn has come, or has become needless. */
        void turnComes(boolean needed);
    }

    private record Waiting(Candidate candidate, int place, long number) {}

    private static final class UnderWay {
        private final Candidate candidate;
        private final long sinceNanos;
        /** When its vote times out, JRaft starts another pre-vote by itself. That still counts against the limit. */
        private boolean askedForVotes;

        UnderWay(Candidate candidate, long sinceNanos) {
            this.candidate = candidate;
            this.sinceNanos = sinceNanos;
        }

        boolean isOver(long nowNanos, TimeoutScale scale) {
            askedForVotes |= candidate.isAskingForVotes();
            long elapsed = nowNanos - sinceNanos;
            return candidate.isSettled()
                    || candidate.isRefused()
                    || elapsed >= scale.ofNanos(LONGEST_NANOS)
                    || (elapsed >= scale.ofNanos(ANSWERED_NANOS) && !askedForVotes);
        }
    }

    private final class Line {
        private final PriorityQueue<Waiting> waiting =
                new PriorityQueue<>(Comparator.comparingInt(Waiting::place).thenComparingLong(Waiting::number));
        private final List<UnderWay> underWay = new ArrayList<>();

        void pass(long nowNanos, int limit) {
            underWay.removeIf(turn -> turn.isOver(nowNanos, scale));
            while (underWay.size() < limit && !waiting.isEmpty()) {
                Candidate next = waiting.remove().candidate();
                boolean needed = !next.isSettled();
                if (needed) {
                    underWay.add(new UnderWay(next, nowNanos));
                }
                next.turnComes(needed);
            }
        }
    }

    private final Line busy = new Line();
    private final Line idle = new Line();
    private final TimeoutScale scale;
    private long asked;
    private boolean recovering;
    private long lastBusyNanos;

    ElectionTurns(TimeoutScale scale) {
        this.scale = scale;
    }

    /** @param place the candidate's rank among its group's voters, and more once it tried in vain */
    void ask(Candidate candidate, int place) {
        lineOf(candidate).waiting.add(new Waiting(candidate, place, asked++));
    }

    /** As {@link #ask}, but ahead of all that are waiting with the same place. */
    void askAhead(Candidate candidate, int place) {
        lineOf(candidate).waiting.add(new Waiting(candidate, place, -1 - asked++));
    }

    private Line lineOf(Candidate candidate) {
        return candidate.isBusy() ? busy : idle;
    }

    /** Moves the candidates that have become busy since they asked. */
    void promote() {
        idle.waiting.removeIf(each -> each.candidate().isBusy() && busy.waiting.add(each));
    }

    /** Gives the next their turn, as far as there is room. */
    void pass(long nowNanos) {
        busy.pass(nowNanos, AT_ONCE);
        if (!busy.underWay.isEmpty()) {
            recovering = true;
            lastBusyNanos = nowNanos;
        } else if (nowNanos - lastBusyNanos >= RECOVERY_NANOS) {
            recovering = false;
        }
        // Hundreds of idle elections would take the CPU, the disk and the event loops that the busy groups need.
        int free = recovering && scale.hasManyReplicas() ? 0 : AT_ONCE - busy.underWay.size();
        idle.pass(nowNanos, Math.max(RESERVED, free));
    }

    /** Whether somebody waits for a turn. */
    boolean isAnyoneWaiting() {
        return !busy.waiting.isEmpty() || !idle.waiting.isEmpty();
    }
}
