package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.format.ClaimRecord.DropClaims;
import io.raftmq.broker.partition.format.ClaimRecord.PackClaim;
import io.raftmq.broker.partition.format.ClaimRecord.PutClaim;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import java.util.ArrayList;
import java.util.List;

/** The bodies of claims' records, and a claim as a value of the state. */
public final class ClaimCodec {
    private ClaimCodec() {}

    static int write(ClaimRecord record, ByteSink to) {
        if (record instanceof PutClaim r) {
            key(r.key(), to).varint(r.replacedMs());
            claim(r.claim(), to);
            return RecordType.PUT_CLAIM;
        }
        if (record instanceof PackClaim r) {
            claim(r.claim(), key(r.key(), to));
            return RecordType.PACK_CLAIM;
        }
        dues(((DropClaims) record).claims(), to);
        return RecordType.DROP_CLAIMS;
    }

    static PutClaim readPut(ByteSource from) {
        return new PutClaim(key(from), from.varint(), claim(from));
    }

    static PackClaim readPack(ByteSource from) {
        return new PackClaim(key(from), claim(from));
    }

    static DropClaims readDrop(ByteSource from) {
        return new DropClaims(dues(from));
    }

    public static byte[] value(KeyClaim claim) {
        ByteSink to = new ByteSink(32);
        claim(claim, to);
        return to.toArray();
    }

    public static KeyClaim value(byte[] value) {
        ByteSource from = new ByteSource(value);
        KeyClaim claim = claim(from);
        from.end();
        return claim;
    }

    /** A row of packed claims: the bodies of their records. */
    public static byte[] packed(Iterable<PackClaim> claims) {
        ByteSink to = new ByteSink(1_024);
        claims.forEach(claim -> write(claim, to));
        return to.toArray();
    }

    public static List<PackClaim> packed(byte[] row) {
        ByteSource from = new ByteSource(row);
        List<PackClaim> claims = new ArrayList<>();
        while (from.left() > 0) {
            claims.add(readPack(from));
        }
        return claims;
    }

    static ByteSink key(KeyHash key, ByteSink to) {
        return to.i64(key.high()).i64(key.low());
    }

    static KeyHash key(ByteSource from) {
        return new KeyHash(from.i64(), from.i64());
    }

    /** Keys and when each was to be forgotten, in that order, to the end of the body. */
    static void dues(List<Due> dues, ByteSink to) {
        long before = 0;
        for (Due due : dues) {
            key(due.key(), to).zigzag(due.forgetAtMs() - before);
            before = due.forgetAtMs();
        }
    }

    static List<Due> dues(ByteSource from) {
        List<Due> dues = new ArrayList<>();
        long before = 0;
        while (from.left() > 0) {
            Due due = new Due(key(from), before + from.zigzag());
            dues.add(due);
            before = due.forgetAtMs();
        }
        return dues;
    }

    private static void claim(KeyClaim claim, ByteSink to) {
        to.u8(claim.succeeded() ? 1 : 0).varint(claim.token()).varint(claim.untilMs());
        if (!claim.succeeded()) {
            to.i64(claim.owner());
        }
    }

    private static KeyClaim claim(ByteSource from) {
        boolean succeeded = from.u8() != 0;
        long token = from.varint();
        long untilMs = from.varint();
        return new KeyClaim(token, succeeded ? 0 : from.i64(), succeeded, untilMs);
    }
}
