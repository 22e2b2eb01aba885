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
 */
final class ElectionTurns {
    /** Twice as many as a node has threads that ask for votes, so these never wait for work. */
    static final int AT_ONCE = 32;
    /** Within this the other voters have answered, or it comes to nothing. */
    static final long ANSWERED_NANOS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Nobody keeps others waiting for longer, even if JRaft goes on asking for votes. */
    static final long LONGEST_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** Who may stand. */
    interface Candidate {
        /** Whether it has found a leader, leads, or has stopped. */
        boolean isSettled();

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

    private final PriorityQueue<Waiting> line =
            new PriorityQueue<>(Comparator.comparingInt(Waiting::place).thenComparingLong(Waiting::number));
    private final List<UnderWay> underWay = new ArrayList<>();
    private final TimeoutScale scale;
    private long asked;

    ElectionTurns(TimeoutScale scale) {
        this.scale = scale;
    }

    /** @param place the candidate's rank among its group's voters, and more once it tried in vain */
    void ask(Candidate candidate, int place) {
        line.add(new Waiting(candidate, place, asked++));
    }

    /** As {@link #ask}, but ahead of all that are waiting with the same place. */
    void askAhead(Candidate candidate, int place) {
        line.add(new Waiting(candidate, place, -1 - asked++));
    }

    /** Gives the next their turn, as far as there is room. */
    void pass(long nowNanos) {
        underWay.removeIf(turn -> turn.isOver(nowNanos, scale));
        while (underWay.size() < AT_ONCE && !line.isEmpty()) {
            Candidate next = line.remove().candidate();
            boolean needed = !next.isSettled();
            if (needed) {
                underWay.add(new UnderWay(next, nowNanos));
            }
            next.turnComes(needed);
        }
    }

    /** Whether somebody waits for a turn. */
    boolean isAnyoneWaiting() {
        return !line.isEmpty();
    }
}
