package io.raftmq.client;

/**
 * Determines the outcome of a transaction that its producer left undecided. Any live producer of the group may be
 * asked, so the answer must come from shared state such as a database, and must be the same for all messages of a
 * transaction. It is called concurrently on dedicated threads, and a call that never returns occupies its thread
 * permanently.
 */
@FunctionalInterface
public interface TransactionChecker {
    /**
     * Returns the transaction's outcome. An exception counts as UNKNOWN.
     *
     * @return COMMIT or ROLLBACK only if the outcome is final; UNKNOWN while the local transaction may still be running
     *     anywhere
     */
    TransactionDecision check(TransactionCheck question) throws Exception;
}
