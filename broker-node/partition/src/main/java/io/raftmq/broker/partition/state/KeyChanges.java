package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.DedupeRecord.DropKeys;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;

/** Is told what changed in the tables of keys. By default nothing is stored: a leader's view remembers by itself. */
interface KeyChanges {
    /**
     * A message was stored under a key.
     *
     * @param replacedMs when the key's entry until now was to be forgotten; 0 if it had none
     */
    default void keyPut(KeyHash key, KeyedMessage message, long replacedMs) {}

    default void keysDropped(DropKeys drop) {}

    default void keysCounted(long keys) {}

    /** Of a claim that has its own rows; {@code replacedMs} is 0 if it had none until now. */
    default void claimPut(KeyHash key, KeyClaim claim, long replacedMs) {}

    default void claimDropped(Due gone) {}
}
