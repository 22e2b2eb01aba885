package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.ClaimCodec;
import io.raftmq.broker.partition.format.ClaimRecord;
import io.raftmq.broker.partition.format.ClaimRecord.DropClaims;
import io.raftmq.broker.partition.format.ClaimRecord.PutClaim;
import io.raftmq.broker.partition.format.KeyTableLayout;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyTable;
import io.raftmq.store.StateReader;

/** The claims held in a partition, as applied or as a leader foresees them, and what their records do to them. */
public final class Claims {
    private final KeyTable<KeyClaim> table;
    private long lastToken;

    private Claims(KeyTable<KeyClaim> table, long lastToken) {
        this.table = table;
        this.lastToken = lastToken;
    }

    /** The claims that {@code from} holds, and will hold. */
    static Claims load(StateReader from) {
        byte[] counted = KeyTableLayout.CLAIMS.count(from);
        ByteSource source = new ByteSource(counted == null ? new byte[] {0, 0} : counted);
        long size = source.varint();
        Claims claims = new Claims(
                new KeyTable.Applied<>(KeyTableLayout.CLAIMS.in(from, ClaimCodec::value), size), source.varint());
        source.end();
        return claims;
    }

    /** The claims once everything proposed on top of these is applied; nothing yet. */
    Claims ahead() {
        return new Claims(((KeyTable.Applied<KeyClaim>) table).ahead(), lastToken);
    }

    void entryOpened(long ordinal) {
        if (table instanceof KeyTable.Proposed<KeyClaim> ahead) {
            ahead.entry(ordinal);
        }
    }

    void entryApplied(long ordinal) {
        if (table instanceof KeyTable.Proposed<KeyClaim> ahead) {
            ahead.applied(ordinal);
        }
    }

    public KeyTable<KeyClaim> table() {
        return table;
    }

    /** The greatest token given. */
    public long lastToken() {
        return lastToken;
    }

    void skipTokens(long count, Changes changes) {
        lastToken += count;
        changes.claimsCounted(table.size(), lastToken);
    }

    void apply(ClaimRecord record, Changes changes) {
        if (record instanceof PutClaim put) {
            lastToken = Math.max(lastToken, put.claim().token());
            table.put(put.key(), put.claim(), put.replacedMs() == 0);
            changes.claimPut(put);
        } else if (record instanceof DropClaims drop) {
            drop.claims().stream().map(Due::key).forEach(table::remove);
            changes.claimsDropped(drop);
        }
        changes.claimsCounted(table.size(), lastToken);
    }
}
