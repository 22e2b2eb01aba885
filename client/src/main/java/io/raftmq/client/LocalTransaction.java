package io.raftmq.client;

/**
 * The work, such as a database transaction, whose outcome decides whether a transaction's messages become visible.
 *
 * @param <E> the checked exception that it may throw
 */
@FunctionalInterface
public interface LocalTransaction<E extends Exception> {
    /**
     * Runs the local transaction on the sending thread, after the half messages are stored.
     *
     * @return COMMIT if the work is durably done, ROLLBACK if it never will be, or UNKNOWN to let the checker decide
     *     later
     * @throws E if the work fails; the checker then decides, because the work may have completed before the exception
     */
    TransactionDecision execute(Transaction transaction) throws E;
}
