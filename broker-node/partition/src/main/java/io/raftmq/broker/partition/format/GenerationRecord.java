package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.dedupe.RecentSend;
import io.raftmq.broker.partition.model.keyed.Due;
import io.raftmq.broker.partition.model.keyed.Generations;
import io.raftmq.broker.partition.model.keyed.KeyHash;
import java.util.List;
import java.util.Map;

/** A change of a table of keys that is stored in {@link Generations}. Needs feature level 4. */
public sealed interface GenerationRecord extends PartitionRecord {
    /**
     * Opens the table if it does not exist. Otherwise deletes its expired generations, and with both of them the table. Dedupe keys
     * go to their table while it exists.
     *
     * @param maxAgeMs older keys count as expired; the topic's dedupe window, which may have been shortened
     */
    record RotateKeys(long table, long maxAgeMs) implements GenerationRecord {}

    /** Adds or replaces retry keys. New ones are in the same entry as their batch. */
    record PutRetryKeys(List<Map.Entry<KeyHash, RecentSend>> sends) implements GenerationRecord {}

    /** Deletes keys from both generations. */
    record FreeKeys(long table, List<KeyHash> keys) implements GenerationRecord {}

    /**
     * A claim has succeeded, and moves to its group's table.
     *
     * @param held its key, and its expiry among the claims in progress
     */
    record CompleteClaim(long table, Due held, long token, long untilMs) implements GenerationRecord {}
}
