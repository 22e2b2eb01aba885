package io.raftmq.broker.partition.decide;

import java.util.HashMap;
import java.util.Map;

/**
 * A lite pull consumer that has been moved commits its old position until its application polls a message from the new one. Nothing
 * marks such a commit, so all that could be old are ignored for a while. That can only repeat messages.
 */
final class StaleCommits {
    /** Six automatic commits. */
    static final long DOUBT_MS = 30_000;

    private static final int MAX_GROUPS = 1_024;

    private final Map<String, Move> moves = new HashMap<>();

    /** @param ignored the last commit since the move */
    private record Move(long from, long atMs, long ignored) {}

    void moved(String group, long from, long nowMs) {
        moves.values().removeIf(move -> nowMs - move.atMs() >= DOUBT_MS);
        if (moves.size() < MAX_GROUPS) {
            moves.put(group, new Move(from, nowMs, 0));
        }
    }

    /** Old commits never fall, and never pass the old position. */
    boolean ignores(String group, long offset, long nowMs) {
        Move move = moves.remove(group);
        if (move == null || offset > move.from() || offset < move.ignored() || nowMs - move.atMs() >= DOUBT_MS) {
            return false;
        }
        moves.put(group, new Move(move.from(), move.atMs(), offset));
        return true;
    }
}
