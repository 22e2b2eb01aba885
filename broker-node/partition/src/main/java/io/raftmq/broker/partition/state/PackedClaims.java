package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ClaimCodec;
import io.raftmq.broker.partition.format.ClaimRecord.PackClaim;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.model.keyed.StoredKeys;
import io.raftmq.store.StateReader;
import io.raftmq.store.StateWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Claims that a batch was granted and that have not changed since. Most are settled within milliseconds, so they get no rows of their
 * own: they are kept in memory, and stored with their neighbours by token. A claim is either here or in its own rows, and lookups
 * cover both.
 *
 * <pre>
 * key               value
 * 3E token / 64 (8) the key hash and the claim of each, by token
 * </pre>
 */
final class PackedClaims implements StoredKeys<KeyClaim> {
    /** Further claims get their own rows. Part of the replicated format. */
    private static final int MAX_CLAIMS = 4_096;

    private static final int TOKENS_PER_ROW = 64;
    private static final byte KIND = 0x3E;
    /** That of the expiry index, so that packing does not change which claims are removed first. */
    private static final Comparator<Due> EXPIRY_ORDER = Comparator.comparingLong(Due::forgetAtMs)
            .thenComparing(due -> due.key().high(), Long::compareUnsigned);

    private final StoredKeys<KeyClaim> unpacked;
    private final Map<KeyHash, PackClaim> byKey = new HashMap<>();
    /** Each in token order, because tokens only grow. */
    private final Map<Long, List<PackClaim>> rows = new HashMap<>();

    private final Set<Long> changedRows = new TreeSet<>();
    /** No claim here expires earlier. */
    private long earliestMs = Long.MAX_VALUE;

    /** Whether any claim has rows of its own. Usually none has, and lookups need not read. */
    private boolean anyUnpacked;

    PackedClaims(StoredKeys<KeyClaim> unpacked) {
        this.unpacked = unpacked;
    }

    void load(StateReader from, long allClaims) {
        from.scan(new byte[] {KIND}, new byte[] {KIND + 1}, (key, row) -> {
            ClaimCodec.packed(row).forEach(this::index);
            return true;
        });
        anyUnpacked = allClaims > byKey.size();
    }

    /** Returns false, with nothing added, at the limit. */
    boolean add(PackClaim claim) {
        if (byKey.size() >= MAX_CLAIMS) {
            return false;
        }
        index(claim);
        changedRows.add(rowOf(claim));
        return true;
    }

    private void index(PackClaim claim) {
        byKey.put(claim.key(), claim);
        rows.computeIfAbsent(rowOf(claim), row -> new ArrayList<>()).add(claim);
        earliestMs = Math.min(earliestMs, claim.claim().forgetAtMs());
    }

    /** Returns whether the key's claim was here. */
    boolean remove(KeyHash key) {
        PackClaim claim = byKey.remove(key);
        if (claim != null) {
            long row = rowOf(claim);
            rows.computeIfPresent(row, (same, claims) -> claims.remove(claim) && claims.isEmpty() ? null : claims);
            changedRows.add(row);
        }
        return claim != null;
    }

    private static long rowOf(PackClaim claim) {
        return claim.claim().token() / TOKENS_PER_ROW;
    }

    /** Writes the rows that have changed since the last call. */
    void flush(StateWriter out, long allClaims) {
        anyUnpacked = allClaims > byKey.size();
        for (long row : changedRows) {
            byte[] key =
                    ByteBuffer.allocate(1 + Long.BYTES).put(KIND).putLong(row).array();
            List<PackClaim> claims = rows.get(row);
            if (claims == null) {
                out.delete(key);
            } else {
                out.put(key, ClaimCodec.packed(claims));
            }
        }
        changedRows.clear();
    }

    @Override
    public @Nullable KeyClaim find(KeyHash key) {
        PackClaim claim = byKey.get(key);
        return claim != null ? claim.claim() : anyUnpacked ? unpacked.find(key) : null;
    }

    @Override
    public void due(long fromMs, long beforeMs, Predicate<Due> visitor) {
        Queue<Due> packed = dueHere(fromMs, beforeMs);
        boolean[] more = {true};
        if (anyUnpacked) {
            unpacked.due(fromMs, beforeMs, next -> {
                more[0] = visitBefore(next, packed, visitor) && visitor.test(next);
                return more[0];
            });
        }
        if (more[0]) {
            visitBefore(null, packed, visitor);
        }
    }

    /** As {@link #due}, but only the packed claims; it reads no rows. */
    private Queue<Due> dueHere(long fromMs, long beforeMs) {
        Queue<Due> due = new PriorityQueue<>(EXPIRY_ORDER);
        if (earliestMs < beforeMs) {
            earliestMs = Long.MAX_VALUE;
            for (PackClaim claim : byKey.values()) {
                long forgetAtMs = claim.claim().forgetAtMs();
                earliestMs = Math.min(earliestMs, forgetAtMs);
                if (forgetAtMs >= fromMs && forgetAtMs < beforeMs) {
                    due.add(new Due(claim.key(), forgetAtMs));
                }
            }
        }
        return due;
    }

    /** Visits all if {@code end} is null. Returns whether the visitor wants more. */
    private static boolean visitBefore(@Nullable Due end, Queue<Due> due, Predicate<Due> visitor) {
        while (!due.isEmpty() && (end == null || EXPIRY_ORDER.compare(due.element(), end) < 0)) {
            if (!visitor.test(due.remove())) {
                return false;
            }
        }
        return true;
    }
}
