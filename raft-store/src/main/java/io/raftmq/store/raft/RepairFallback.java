package io.raftmq.store.raft;

import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.EntryFetch.Status;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What a replica does about a corrupt entry that it needs and no peer could supply. A quarantined replica stops voting, so it is
 * quarantined only if that lets the others go on, and they are a majority that has just answered.
 *
 * @param successors voters that could lead in its place, and do what it cannot
 */
record RepairFallback(boolean quarantine, List<PeerAddress> successors) {
    /** What the entry is needed for. */
    enum Need {
        CONSUMER,
        REPLICATION,
        REPLAY
    }

    /**
     * Decides by the answers of a failed attempt.
     *
     * @param voters the group's, with this replica if it is one
     * @param applied whether this replica has applied the entry
     */
    static RepairFallback decide(
            Need need, Set<PeerAddress> voters, Map<PeerAddress, Status> answers, boolean applied) {
        int majority = voters.size() / 2 + 1;
        // An older release probably has the entry. A replica that trimmed it sends a snapshot instead.
        List<PeerAddress> past = having(voters, answers, Status.UNSUPPORTED, Status.TRIMMED);
        return switch (need) {
            case CONSUMER -> new RepairFallback(false, having(voters, answers, Status.UNSUPPORTED));
            // What a majority lacks was never committed. They would elect this replica again for its longer log.
            case REPLICATION ->
                new RepairFallback(
                        !applied && having(voters, answers, Status.MISSING).size() >= majority, past);
            // A peer with a corrupt copy may have applied it before.
            case REPLAY ->
                new RepairFallback(
                        past.size() >= majority,
                        having(voters, answers, Status.UNSUPPORTED, Status.TRIMMED, Status.CORRUPT));
        };
    }

    private static List<PeerAddress> having(
            Set<PeerAddress> voters, Map<PeerAddress, Status> answers, Status... statuses) {
        return answers.keySet().stream()
                .filter(peer -> voters.contains(peer) && List.of(statuses).contains(answers.get(peer)))
                .toList();
    }
}
