package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.format.HeldRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.TimeRecord;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.held.HeldAccess;
import io.raftmq.client.wire.proto.GatewayRetryRequest;
import io.raftmq.client.wire.proto.TransactionTerms;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * On what terms a batch is sent.
 *
 * @param transaction on which half messages wait; null for batches of other kinds
 * @param dedupeWindowMs how long the dedupe keys of the batch's messages are remembered
 * @param owner recorded with timed and half messages; empty for none
 * @param lost whether a stored message was given up, which frees its dedupe key
 * @param retries the retry keys of the batch's sends, if they have any
 * @param delaysMs by slot of a timed batch: the delay that its sender asked for, or 0 for a delivery time; empty if all are 0
 */
public record SendTerms(
        @Nullable TransactionTerms transaction,
        long dedupeWindowMs,
        String owner,
        Predicate<KeyedMessage> lost,
        GatewayRetryRequest retries,
        List<Long> delaysMs) {
    SendTerms withDelays(List<Long> other) {
        return new SendTerms(transaction, dedupeWindowMs, owner, lost, retries, other);
    }

    /** The records that precede a held batch in its entry. */
    List<PartitionRecord> beforeHeld(long firstId, int count) {
        List<PartitionRecord> records = new ArrayList<>(2);
        if (!owner.equals(HeldAccess.NO_OWNER)) {
            records.add(new HeldRecord.Own(owner, firstId));
        }
        if (transaction != null) {
            records.add(HalfDecider.begin(transaction, firstId, count));
        }
        if (!delaysMs.isEmpty()) {
            records.add(new TimeRecord.Delays(delaysMs));
        }
        return records;
    }
}
