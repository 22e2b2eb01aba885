package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.TransactionRecord;
import io.raftmq.broker.partition.format.TransactionRecord.BeginTransactions;
import io.raftmq.broker.partition.format.TransactionRecord.CheckTransactions;
import io.raftmq.broker.partition.format.TransactionRecord.DropExpired;
import io.raftmq.broker.partition.format.TransactionRecord.EndTransactions;
import io.raftmq.broker.partition.format.TransactionRecord.ExpireTransactions;
import io.raftmq.broker.partition.format.TransactionRecord.ForgetDecisions;
import io.raftmq.broker.partition.model.held.HeldRun;
import io.raftmq.broker.partition.model.transaction.Decided;
import io.raftmq.broker.partition.model.transaction.DecidedBy;
import io.raftmq.broker.partition.model.transaction.ExpiredTransaction;
import io.raftmq.broker.partition.model.transaction.OpenTransaction;
import io.raftmq.broker.partition.model.transaction.Transactions;
import io.raftmq.broker.partition.state.PartitionState.At;

/** What each record of the transactions' room does to a partition's state. Total: what is not open is passed over. */
final class TransactionReplay {
    private TransactionReplay() {}

    static void apply(TransactionRecord record, PartitionState state, At at, Changes changes) {
        switch (record) {
            case BeginTransactions r -> begin(r, state, at, changes);
            case CheckTransactions r -> check(r, state, at, changes);
            case EndTransactions r -> end(r, state, at, changes);
            case ExpireTransactions r -> expire(r, state, at, changes);
            case DropExpired r ->
                state.expiredTransactions
                        .removeThrough(r.throughId())
                        .forEach(expired -> release(expired.id(), false, state, at, changes));
            case ForgetDecisions r -> {
                state.transactions.forget(r.belowId());
                changes.decisionsForgotten(r.belowId());
            }
        }
    }

    private static void begin(BeginTransactions record, PartitionState state, At at, Changes changes) {
        for (int i = 0; i < record.count(); i++) {
            OpenTransaction begun = OpenTransaction.begun(
                    record.firstId() + i, record.group(), at.timeMs(), record.schedule(), state.held.nextOwner());
            state.transactions.put(begun);
            changes.transactionPut(begun);
        }
    }

    private static void check(CheckTransactions record, PartitionState state, At at, Changes changes) {
        Transactions transactions = state.transactions;
        for (long id : record.ids()) {
            OpenTransaction open = transactions.open(id);
            if (open != null) {
                OpenTransaction checked = open.checkedAt(at.timeMs());
                transactions.put(checked);
                changes.transactionPut(checked);
            }
        }
    }

    private static void end(EndTransactions record, PartitionState state, At at, Changes changes) {
        for (long id : record.ids()) {
            if (state.transactions.open(id) != null || state.expiredTransactions.remove(id)) {
                long offset = release(id, record.commit(), state, at, changes);
                Decided decided = new Decided(record.commit(), record.by(), at.timeMs(), offset);
                state.transactions.decide(id, decided);
                changes.transactionDecided(id, decided);
            }
        }
    }

    private static void expire(ExpireTransactions record, PartitionState state, At at, Changes changes) {
        Decided decided = new Decided(false, DecidedBy.TIMEOUT, at.timeMs(), Decided.NOWHERE);
        for (long id : record.ids()) {
            OpenTransaction open = state.transactions.open(id);
            if (open != null) {
                state.expiredTransactions.add(ExpiredTransaction.of(open, at.timeMs()));
                state.transactions.decide(id, decided);
                changes.transactionDecided(id, decided);
            }
        }
    }

    /** Lets the message into the queue, or lets go of it; answers its offset. */
    private static long release(long id, boolean commit, PartitionState state, At at, Changes changes) {
        HeldRun taken = state.held.take(id, 1);
        if (taken != null && commit) {
            return HeldReplay.queue(taken, state, at, changes).baseOffset();
        }
        if (taken != null) {
            state.held.bodies().unpin(taken.body(), taken.count(), state.head.logStart());
        }
        return Decided.NOWHERE;
    }
}
