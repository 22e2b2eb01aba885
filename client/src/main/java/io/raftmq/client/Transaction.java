package io.raftmq.client;

import java.util.List;

/**
 * A set of half messages, which are stored but invisible to consumers until they are committed. Either all become
 * visible or none does, provided that this producer or its group's {@link TransactionChecker} decides them before
 * {@link TransactionProducerOptions#timeout()}. Messages in different partitions do not become visible at the same
 * instant. Thread-safe.
 */
public interface Transaction {

    /** Returns the ids of the half messages, in order. Transaction checks use these ids. */
    List<MessageId> ids();

    /** Returns the transaction's messages. */
    List<Message> messages();

    /**
     * Commits the transaction, and returns once its messages are visible. The call can safely be repeated.
     *
     * @return the receipts, in the order of the messages
     * @throws RaftMqException TRANSACTION_DECIDED if it was already rolled back; UNKNOWN_TRANSACTION if its decision
     *     has expired; or a failure with {@link RaftMqException#outcomeUnknown()} if the cluster did not respond, in
     *     which case a transaction check decides
     */
    List<SendReceipt> commit();

    /**
     * Rolls the transaction back, so that its messages never become visible. The call can safely be repeated.
     *
     * @throws RaftMqException TRANSACTION_DECIDED if it was already committed; otherwise as for {@link #commit}
     */
    void rollback();
}
