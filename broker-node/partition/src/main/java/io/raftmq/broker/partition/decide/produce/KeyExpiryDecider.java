package io.raftmq.broker.partition.decide.produce;

import io.raftmq.broker.partition.decide.common.Checks;
import io.raftmq.broker.partition.decide.common.Decision;
import io.raftmq.broker.partition.decide.common.Pipeline;
import io.raftmq.broker.partition.format.ClaimRecord;
import io.raftmq.broker.partition.format.DedupeRecord;
import io.raftmq.broker.partition.format.GenerationRecord;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyTable;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Deletes expired dedupe keys and claims, also in a partition that gets no new ones. */
public final class KeyExpiryDecider {
    private static final int MAX_KEYS = 1_000;
    private static final int MAX_TABLES = 100;

    private final Pipeline pipeline;
    private long nextTable = Generations.DEDUPE;

    public KeyExpiryDecider(Pipeline pipeline) {
        this.pipeline = pipeline;
    }

    /** Takes one bounded step, and answers whether another should follow. */
    public Decision<Boolean> decide(long dedupeWindowMs, long nowMs) {
        Decision.Refused<Boolean> refused = pipeline.refused();
        if (refused != null) {
            return refused;
        }
        long time = pipeline.time(nowMs);
        int dropped = Math.max(dropKeys(MAX_KEYS, time), dropClaims(MAX_KEYS, time));
        boolean moreTables = pipeline.keepsGenerations() && rotate(dedupeWindowMs, time);
        return pipeline.afterAll(dropped == MAX_KEYS || moreTables);
    }

    private boolean rotate(long dedupeWindowMs, long time) {
        Map<Long, Generations> tables = pipeline.view().generations.tablesFrom(nextTable, MAX_TABLES);
        boolean more = tables.size() == MAX_TABLES;
        nextTable = Generations.DEDUPE;
        tables.forEach((id, table) -> {
            long maxAgeMs = id == Generations.DEDUPE ? dedupeWindowMs : Checks.MAX_CLAIM_KEPT_MS;
            if (table.older().isExpired(pipeline.timeline(), time, maxAgeMs)) {
                pipeline.append(new GenerationRecord.RotateKeys(id, maxAgeMs), time);
            }
            if (more) {
                nextTable = id;
            }
        });
        return more;
    }

    /** Deletes expired dedupe keys that are in no generation; returns how many. */
    int dropKeys(int most, long time) {
        return drop(pipeline.view().keyed.table(), DedupeRecord.DropKeys::new, most, time);
    }

    /** The same for claims. */
    public int dropClaims(int most, long time) {
        return drop(pipeline.view().claims.table(), ClaimRecord.DropClaims::new, most, time);
    }

    private int drop(KeyTable<?> table, Function<List<Due>, PartitionRecord> record, int most, long time) {
        List<Due> due = ((KeyTable.Proposed<?>) table).due(time, most);
        if (!due.isEmpty()) {
            pipeline.append(record.apply(due), time);
        }
        return due.size();
    }
}
