package io.raftmq.broker.partition.format;

import java.util.List;
import java.util.Map;

/** What adapts a partition to its restore or recovery. Written from feature level 4 on. */
public sealed interface RestoreRecord extends PartitionRecord {
    /** Nothing ages from the time of the backup on. */
    record PauseDeadlines(long fromMs) implements RestoreRecord {}

    /**
     * The pause ends with this entry.
     *
     * @param graceMs the least time that each of the transactions has left
     * @param transactions those that were open in the backup, in rising order
     */
    record ResumeDeadlines(long graceMs, List<Long> transactions) implements RestoreRecord {}

    /** Each classic group goes back to its offset here, or to the start if it has none. */
    record RewindClassic(Map<String, Long> offsets) implements RestoreRecord {}

    /** A recovery may have lost messages from the current end offset on. */
    record ReuseOffsets() implements RestoreRecord {}

    /** As {@link ReuseOffsets}, but the offsets that a recent recovery reused stay in doubt. From feature level 5. */
    record ReuseOffsetsAgain() implements RestoreRecord {}
}
