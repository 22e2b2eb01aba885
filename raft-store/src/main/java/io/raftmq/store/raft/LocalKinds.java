package io.raftmq.store.raft;

/** The kinds of a replica's own records beside the replicated state. */
final class LocalKinds {
    /** A configuration that was appended to the log, under its index. */
    static final byte CONFIGURATION = 1;

    /** The {@link SnapshotMark}, under index 0. */
    static final byte SNAPSHOT = 2;

    /** The {@link JoinPoint}, under index 0. */
    static final byte JOIN_POINT = 3;

    /** The {@link QuarantineMark}, under index 0. */
    static final byte QUARANTINE = 4;

    /** The {@link SetAsideMark}, under index 0. */
    static final byte SET_ASIDE = 5;

    /** Under index 0, empty: the replica had no join point when this node first ran 0.5.0 or later. See {@link Joining}. */
    static final byte UNKNOWN_ORIGIN = 6;

    private LocalKinds() {}
}
