package io.raftmq.client;

import java.util.List;

/**
 * Sends messages that become visible only if a local transaction commits. It stores them as half messages, runs the
 * local transaction, and then commits or rolls them back without rewriting their bodies. If this producer dies in
 * between, the brokers ask the {@link TransactionChecker} of any live producer in its group, and roll back what is not
 * decided in time. It is thread-safe, so share one instance.
 *
 * <p>The first decision is final, whoever makes it. Repeating it succeeds, and the opposite fails with
 * TRANSACTION_DECIDED. A partition remembers the decisions for its last 1,000,000 half and delayed messages.
 *
 * <p>While {@link #send} runs a local transaction, this producer answers checks for it with UNKNOWN, without calling
 * the checker.
 */
public interface TransactionProducer extends AutoCloseable {

    /**
     * Stores a half message, runs the local transaction, and applies the decision that it returns.
     *
     * @throws RaftMqException if the message could not be stored well before its first check, in which case the local
     *     transaction was not run; or if the decision could not be applied. With
     *     {@link RaftMqException#outcomeUnknown()}, the checker decides later
     * @throws E if the local transaction throws; the checker decides later
     */
    default <E extends Exception> TransactionResult send(Message message, LocalTransaction<E> local) throws E {
        return send(List.of(message), local);
    }

    /**
     * Like {@link #send(Message, LocalTransaction)}, for several messages in any partitions. Either all become visible
     * or none does.
     */
    <E extends Exception> TransactionResult send(List<Message> messages, LocalTransaction<E> local) throws E;

    /**
     * Stores half messages, which stay invisible until {@link Transaction#commit}. An undecided transaction may be
     * checked while it is still in progress, and the checker must then return UNKNOWN.
     *
     * @param messages 1 to 1,000 messages in any partitions, none of them delayed
     * @throws RaftMqException if a message could not be stored; none of them becomes visible
     */
    Transaction begin(List<Message> messages);

    /** Returns the counters since the producer was created. */
    Stats stats();

    /**
     * Closes the producer after waiting up to 10 s for running checks. The group's other producers decide its open
     * transactions.
     */
    @Override
    void close();

    /**
     * A transaction producer's counters, in messages.
     *
     * @param begun half messages stored
     * @param committed messages that this producer committed, directly or in answer to a check
     * @param rolledBack messages that it rolled back in either way
     * @param asked checks received
     * @param unknown checks answered with UNKNOWN
     * @param refused answers that arrived too late to count
     */
    record Stats(long begun, long committed, long rolledBack, long asked, long unknown, long refused) {}
}
