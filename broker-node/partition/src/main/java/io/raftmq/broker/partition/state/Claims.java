package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.ClaimCodec;
import io.raftmq.broker.partition.format.ClaimRecord;
import io.raftmq.broker.partition.format.ClaimRecord.DropClaims;
import io.raftmq.broker.partition.format.ClaimRecord.PackClaim;
import io.raftmq.broker.partition.format.ClaimRecord.PutClaim;
import io.raftmq.broker.partition.format.layout.KeyTableLayout;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.model.keyed.KeyTable;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import org.jspecify.annotations.Nullable;

/** A partition's claims, as applied or in a leader's view. From feature level 4, those that succeed move to {@link KeyGenerations}. */
public final class Claims {
    private final KeyTable<KeyClaim> table;
    /** Null in a leader's view, which stores nothing. */
    private final @Nullable PackedClaims packed;

    private long lastToken;
    private boolean changed;

    private Claims(KeyTable<KeyClaim> table, @Nullable PackedClaims packed, long lastToken) {
        this.packed = packed;
        this.table = table;
        this.lastToken = lastToken;
    }

    /** The claims that {@code from} holds, and will hold. */
    static Claims load(StateReader from) {
        byte[] counted = KeyTableLayout.CLAIMS.count(from);
        ByteSource source = new ByteSource(counted == null ? new byte[] {0, 0} : counted);
        long size = source.varint();
        PackedClaims packed = new PackedClaims(KeyTableLayout.CLAIMS.in(from, ClaimCodec::value));
        if (size > 0) {
            packed.load(from, size);
        }
        Claims claims = new Claims(new KeyTable.Applied<>(packed, size), packed, source.varint());
        source.end();
        return claims;
    }

    /** The claims once everything proposed on top of these is applied; nothing yet. */
    Claims ahead() {
        return new Claims(((KeyTable.Applied<KeyClaim>) table).ahead(), null, lastToken);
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

    void skipTokens(long count) {
        lastToken += count;
        changed = true;
    }

    void apply(ClaimRecord record, Changes changes) {
        changed = true;
        switch (record) {
            case PackClaim pack -> {
                put(pack.key(), pack.claim(), true);
                if (packed == null || !packed.add(pack)) {
                    changes.claimPut(pack.key(), pack.claim(), 0);
                }
            }
            case PutClaim put -> {
                put(put.key(), put.claim(), put.replacedMs() == 0);
                changes.claimPut(put.key(), put.claim(), unpack(put.key()) ? 0 : put.replacedMs());
            }
            case DropClaims drop -> {
                for (Due gone : drop.claims()) {
                    table.remove(gone.key());
                    if (!unpack(gone.key())) {
                        changes.claimDropped(gone);
                    }
                }
            }
        }
    }

    private void put(KeyHash key, KeyClaim claim, boolean fresh) {
        lastToken = Math.max(lastToken, claim.token());
        table.put(key, claim, fresh);
    }

    /** Removes the key's claim from the packed ones; returns whether it was one. */
    private boolean unpack(KeyHash key) {
        return packed != null && packed.remove(key);
    }

    /** Writes the rows that many claims share, once at the end of an entry. */
    void flush(StateWriter out) {
        if (changed && packed != null) {
            packed.flush(out, table.size());
            KeyTableLayout.CLAIMS.count(
                    out, new ByteSink(16).varint(table.size()).varint(lastToken).toArray());
            changed = false;
        }
    }
}
