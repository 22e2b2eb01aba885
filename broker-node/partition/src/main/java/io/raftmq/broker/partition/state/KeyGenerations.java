package io.raftmq.broker.partition.state;

import io.raftmq.broker.partition.format.ByteSink;
import io.raftmq.broker.partition.format.ByteSource;
import io.raftmq.broker.partition.format.ClaimCodec;
import io.raftmq.broker.partition.format.ClaimRecord;
import io.raftmq.broker.partition.format.DedupeCodec;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.GenerationRecord.CompleteClaim;
import io.raftmq.broker.partition.format.GenerationRecord.FreeKeys;
import io.raftmq.broker.partition.format.GenerationRecord.RotateKeys;
import io.raftmq.broker.partition.format.RetryKeyCodec;
import io.raftmq.broker.partition.format.StateKeys;
import io.raftmq.broker.partition.format.layout.GenerationLayout;
import io.raftmq.broker.partition.model.claim.KeyClaim;
import io.raftmq.broker.partition.model.dedupe.KeyedMessage;
import io.raftmq.broker.partition.model.dedupe.RecentSend;
import io.raftmq.broker.partition.model.keyed.Generation;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import io.raftmq.broker.partition.model.time.Timeline;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A partition's dedupe keys, retry keys and succeeded claims from feature level 4. A key costs one write, and has no expiry index: its generation
 * is deleted by range. Only the totals and the description of the table that was used last are in memory.
 */
public final class KeyGenerations {
    private final StateOverlay state;
    private long dedupeKeys;
    private long claims;

    private boolean cached;
    private boolean dirty;
    private long cachedId;
    private @Nullable Generations cachedTable;

    KeyGenerations(StateOverlay state) {
        this.state = state;
    }

    void load() {
        byte[] totals = state.get(GenerationLayout.totals());
        if (totals != null) {
            ByteSource from = new ByteSource(totals);
            dedupeKeys = from.varint();
            claims = from.varint();
            from.end();
        }
    }

    /** For a leader's view, which may be made before the last applied entry can be read. */
    void startFrom(KeyGenerations applied) {
        dedupeKeys = applied.dedupeKeys;
        claims = applied.claims;
    }

    long dedupeKeys() {
        return dedupeKeys;
    }

    long claims() {
        return claims;
    }

    /** Whether new dedupe keys are stored here. */
    public boolean takesDedupeKeys() {
        return table(Generations.DEDUPE) != null;
    }

    /** The key's latest message, which may have expired. */
    public @Nullable KeyedMessage message(KeyHash key) {
        byte[] value = find(Generations.DEDUPE, key);
        return value == null ? null : DedupeCodec.value(value);
    }

    /** The retry key's send, unless it has expired. */
    public @Nullable RecentSend send(KeyHash key, long nowMs) {
        byte[] value = find(Generations.RETRIES, key);
        RecentSend send = value == null ? null : RetryKeyCodec.value(value);
        return send != null && send.forgetAtMs() > nowMs ? send : null;
    }

    /** The key's succeeded claim, unless it has expired. */
    public @Nullable KeyClaim success(long table, KeyHash key, Timeline timeline, long nowMs) {
        byte[] value = find(table, key);
        KeyClaim claim = value == null ? null : ClaimCodec.value(value);
        if (claim == null) {
            return null;
        }
        long untilMs = timeline.extend(claim.untilMs());
        return untilMs > nowMs ? new KeyClaim(claim.token(), claim.owner(), claim.succeeded(), untilMs) : null;
    }

    /** At most {@code most} tables, in the unsigned order of their ids. */
    public Map<Long, Generations> tablesFrom(long id, int most) {
        flush();
        Map<Long, Generations> tables = new LinkedHashMap<>();
        state.scan(GenerationLayout.table(id), GenerationLayout.tablesEnd(), (key, value) -> {
            tables.put(StateKeys.longOf(key), GenerationLayout.value(value));
            return tables.size() < most;
        });
        return tables;
    }

    private byte @Nullable [] find(long id, KeyHash key) {
        Generations table = table(id);
        if (table == null) {
            return null;
        }
        byte[] newer = find(id, table.newer(), key);
        return newer != null ? newer : find(id, table.older(), key);
    }

    private byte @Nullable [] find(long id, Generation generation, KeyHash key) {
        return generation.keys() == 0 ? null : state.get(GenerationLayout.row(id, generation.id(), key));
    }

    void put(KeyHash key, KeyedMessage message) {
        put(Generations.DEDUPE, key, DedupeCodec.value(message), message.storeTimeMs(), message.forgetAtMs());
    }

    private void put(long id, KeyHash key, byte[] value, long nowMs, long expiresAtMs) {
        Generations found = table(id);
        Generations table = found != null ? found : Generations.openedAt(nowMs);
        state.put(GenerationLayout.row(id, table.newer().id(), key), value);
        update(id, new Generations(table.newer().withKey(nowMs, expiresAtMs), table.older()));
    }

    void apply(GenerationRecord record, Claims inProgress, Timeline timeline, long nowMs, Changes changes) {
        switch (record) {
            case CompleteClaim r -> {
                inProgress.apply(new ClaimRecord.DropClaims(List.of(r.held())), changes);
                KeyClaim claim = new KeyClaim(r.token(), 0, true, r.untilMs());
                put(r.table(), r.held().key(), ClaimCodec.value(claim), nowMs, claim.forgetAtMs());
            }
            case GenerationRecord.PutRetryKeys r -> {
                for (Map.Entry<KeyHash, RecentSend> each : r.sends()) {
                    RecentSend send = each.getValue();
                    put(Generations.RETRIES, each.getKey(), RetryKeyCodec.value(send), nowMs, send.forgetAtMs());
                }
            }
            case FreeKeys r -> r.keys().forEach(key -> free(r.table(), key));
            case RotateKeys r -> rotate(r.table(), timeline, nowMs, r.maxAgeMs());
        }
    }

    private void free(long id, KeyHash key) {
        Generations table = table(id);
        if (table != null) {
            update(id, new Generations(free(id, table.newer(), key), free(id, table.older(), key)));
        }
    }

    private Generation free(long id, Generation generation, KeyHash key) {
        if (find(id, generation, key) == null) {
            return generation;
        }
        state.delete(GenerationLayout.row(id, generation.id(), key));
        return generation.withoutKey();
    }

    private void rotate(long id, Timeline timeline, long nowMs, long maxAgeMs) {
        Generations table = table(id);
        if (table == null) {
            update(id, Generations.openedAt(nowMs));
        } else if (table.older().isExpired(timeline, nowMs, maxAgeMs)) {
            delete(id, table.older());
            if (table.newer().isExpired(timeline, nowMs, maxAgeMs)) {
                delete(id, table.newer());
                update(id, null);
            } else {
                update(id, table.rotatedAt(nowMs));
            }
        }
    }

    private void delete(long id, Generation generation) {
        if (generation.keys() > 0) {
            state.abandon(GenerationLayout.start(id, generation.id()), GenerationLayout.start(id, generation.id() + 1));
        }
    }

    private @Nullable Generations table(long id) {
        if (!cached || cachedId != id) {
            flush();
            byte[] value = state.get(GenerationLayout.table(id));
            cachedTable = value == null ? null : GenerationLayout.value(value);
            cachedId = id;
            cached = true;
        }
        return cachedTable;
    }

    private void update(long id, @Nullable Generations table) {
        Generations before = table(id);
        long added = (table == null ? 0 : table.keys()) - (before == null ? 0 : before.keys());
        if (id == Generations.DEDUPE) {
            dedupeKeys += added;
        } else if (id != Generations.RETRIES) {
            claims += added;
        }
        cachedTable = table;
        dirty = true;
    }

    /** Writes the rows that many keys share. Replay calls it at the end of each entry. */
    void flush() {
        if (dirty) {
            if (cachedTable == null) {
                state.delete(GenerationLayout.table(cachedId));
            } else {
                state.put(GenerationLayout.table(cachedId), GenerationLayout.value(cachedTable));
            }
            state.put(
                    GenerationLayout.totals(),
                    new ByteSink(16).varint(dedupeKeys).varint(claims).toArray());
            dirty = false;
        }
    }
}
