package io.raftmq.broker.partition;

import io.raftmq.broker.partition.format.EntryBuilder;
import io.raftmq.broker.partition.format.PartitionRecord;
import io.raftmq.broker.partition.format.RestoreRecord;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * For a partition that continues from an earlier point of its history, after a recovery or a restore: skips the numbers that the
 * lost part of the history may have given out. Offsets are not skipped.
 */
public final class PartitionJumps {
    /** To be added to the last known Raft term, from which lease ids are made. */
    public static final long TERMS = 100_000;

    /** Added to held ids, claim tokens and reset counts. RocketMQ's offset message ids hold 34 bits of a held id. */
    public static final long NUMBERS = 1L << 30;

    private PartitionJumps() {}

    /** The payload of a Raft entry that skips them. It must be the first data entry of its term, and needs feature level 3. */
    public static ByteBuffer entry() {
        return entry(false);
    }

    /** @param reusesOffsets whether to record that messages at the end may be lost, as at feature level 5 */
    public static ByteBuffer entry(boolean reusesOffsets) {
        return entry(reusesOffsets, true, Map.of(), 0);
    }

    /**
     * @param keepsLowestCut whether the offsets that a recent recovery reused stay in doubt, which needs feature level 5
     * @param rewind where all classic groups resume; empty if they stay
     * @param pausedMs the time of the copy's last entry, from which deadlines pause until it has a leader; 0 if they do not
     */
    public static ByteBuffer entry(
            boolean reusesOffsets, boolean keepsLowestCut, Map<String, Long> rewind, long pausedMs) {
        EntryBuilder entry = new EntryBuilder(0, 0, 0);
        entry.add(new PartitionRecord.SkipNumbers(NUMBERS));
        if (reusesOffsets) {
            entry.add(keepsLowestCut ? new RestoreRecord.ReuseOffsetsAgain() : new RestoreRecord.ReuseOffsets());
        }
        if (pausedMs > 0) {
            entry.add(new RestoreRecord.PauseDeadlines(pausedMs));
        }
        if (!rewind.isEmpty()) {
            entry.add(new RestoreRecord.RewindClassic(rewind));
        }
        return entry.build();
    }

    /**
     * As {@link #entry}, for a restored partition.
     *
     * @param pausedMs the time of the backup; 0 if deadlines do not pause
     * @param rewind where classic groups resume at the latest; null if they stay
     */
    public static ByteBuffer entryAfterRestore(long pausedMs, @Nullable Map<String, Long> rewind) {
        EntryBuilder entry = new EntryBuilder(0, 0, 0);
        entry.add(new PartitionRecord.SkipNumbers(NUMBERS));
        entry.add(new PartitionRecord.ForgetAllProducers());
        if (pausedMs > 0) {
            entry.add(new RestoreRecord.PauseDeadlines(pausedMs));
        }
        if (rewind != null) {
            entry.add(new RestoreRecord.RewindClassic(rewind));
        }
        return entry.build();
    }
}
