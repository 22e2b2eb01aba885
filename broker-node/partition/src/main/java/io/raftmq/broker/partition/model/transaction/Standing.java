package io.raftmq.broker.partition.model.transaction;

/** Where a transaction stands: it is open, or it was decided. */
sealed interface Standing permits OpenTransaction, Decided {}
