package io.raftmq.store;

/** Whether a replica that was told that it leads may act on that without asking a quorum. */
public enum LeaderStatus {
    /** Its process has not been paused, or a quorum has confirmed its term since. */
    CONFIRMED,
    /** Its process was paused, and a quorum is being asked. */
    CONFIRMING,
    /** It no longer leads, although its listener may not have been told yet. */
    ENDED
}
