package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import java.util.List;

/** A change of the claims held in a partition. */
public sealed interface ClaimRecord extends PartitionRecord {
    /**
     * A key's claim is this from now on.
     *
     * @param replacedMs when the key's entry until now was to be forgotten; 0 if it has none
     */
    record PutClaim(KeyHash key, long replacedMs, KeyClaim claim) implements ClaimRecord {}

    /** A key without an entry gets a claim with a new token, which is stored packed with others. Needs feature level 3. */
    record PackClaim(KeyHash key, KeyClaim claim) implements ClaimRecord {}

    /** Claims are gone: released, or their time is over. */
    record DropClaims(List<Due> claims) implements ClaimRecord {}
}
