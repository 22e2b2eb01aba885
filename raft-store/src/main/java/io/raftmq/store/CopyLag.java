package io.raftmq.store;

/**
 * The part of a leader's log that a learner has not acknowledged.
 *
 * @param bytes an estimate
 * @param millis the age of the oldest of these entries, or {@link #UNKNOWN} if it is older than the start of the leader's replica
 * @param complete whether the learner has caught up once with this leader, also after its last snapshot, and needs no new one
 */
public record CopyLag(long entries, long bytes, long millis, boolean complete) {
    public static final long UNKNOWN = -1;
}
