package io.raftmq.store.raft;

/**
 * The extent of a replica's copy: the state as of {@code appliedIndex}, and the entries from {@code firstIndex} to there.
 *
 * @param priorTerm the term of the entry before {@code firstIndex}; 0 if there is none
 */
public record ReplicaPoint(long firstIndex, long priorTerm, long appliedIndex, long appliedTerm) {
    public ReplicaPoint {
        if (firstIndex < 1
                || appliedIndex < firstIndex - 1
                || priorTerm < 0
                || appliedTerm < priorTerm
                || (firstIndex == 1) != (priorTerm == 0)) {
            throw new IllegalArgumentException("not a range of log entries: from " + firstIndex + " after term "
                    + priorTerm + " to " + appliedIndex + " in term " + appliedTerm);
        }
    }
}
