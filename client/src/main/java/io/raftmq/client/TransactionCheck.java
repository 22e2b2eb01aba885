package io.raftmq.client;

import java.time.Instant;

/**
 * The broker's request for the outcome of an undecided transaction.
 *
 * @param id the half message's id; each message of a transaction is checked separately
 * @param message the message as it was sent
 * @param storeTime when it was stored, in group time
 * @param attempt the number of this check, starting at 1
 */
public record TransactionCheck(MessageId id, Message message, Instant storeTime, int attempt) {}
