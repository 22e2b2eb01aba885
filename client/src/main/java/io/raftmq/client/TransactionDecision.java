package io.raftmq.client;

/** The outcome of a transaction. */
public enum TransactionDecision {
    /** The messages become visible. */
    COMMIT,
    /** The messages never become visible. */
    ROLLBACK,
    /** The outcome is not known yet. The broker checks with the group's producers later. */
    UNKNOWN
}
