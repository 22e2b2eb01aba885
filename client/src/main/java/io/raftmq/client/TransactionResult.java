package io.raftmq.client;

import java.util.List;

/**
 * The outcome of a transactional send.
 *
 * @param ids the id of each half message
 * @param decision the decision; with UNKNOWN, the checker decides later
 * @param receipts the receipts in the order of the messages if they were committed, otherwise empty
 */
public record TransactionResult(List<MessageId> ids, TransactionDecision decision, List<SendReceipt> receipts) {
    public TransactionResult {
        ids = List.copyOf(ids);
        receipts = List.copyOf(receipts);
    }
}
