package io.raftmq.client;

import java.time.Instant;

/**
 * An undecided transaction. Times are in its partition's group time.
 *
 * @param group the producer group that receives its checks
 * @param checks the number of checks so far
 * @param expires when it times out and is rolled back
 */
public record OpenTransaction(
        MessageId id, String group, Instant storeTime, int checks, Instant nextCheck, Instant expires) {}
