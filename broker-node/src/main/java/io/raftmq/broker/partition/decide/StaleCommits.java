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

    private static final int MAX_MOVES = 1_024;

    private final Map<Reader, Move> moves = new HashMap<>();

    /** @param filter 0 unless the group's filters read side by side */
    record Reader(String group, long filter) {}

    /** @param ignored the last commit since the move */
    private record Move(long from, long atMs, long ignored) {}

    void moved(Reader reader, long from, long nowMs) {
        moves.values().removeIf(move -> nowMs - move.atMs() >= DOUBT_MS);
        if (moves.size() < MAX_MOVES) {
            moves.put(reader, new Move(from, nowMs, 0));
        }
    }

    /** Old commits never fall, and never pass the old position. */
    boolean ignores(Reader reader, long offset, long nowMs) {
        Move move = moves.remove(reader);
        if (move == null || offset > move.from() || offset < move.ignored() || nowMs - move.atMs() >= DOUBT_MS) {
            return false;
        }
        moves.put(reader, new Move(move.from(), move.atMs(), offset));
        return true;
    }
}
