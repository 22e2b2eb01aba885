package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.group.OffsetRange;
import java.util.List;

/** Changes of the outstanding messages that are in the stored state only. Written from feature level 3 on. */
public sealed interface SpillRecord extends PartitionRecord {
    /** The waiting retries in the ranges leave memory. The first message of a lane takes the whole lane along. */
    record Spill(int group, List<OffsetRange> ranges) implements SpillRecord {}

    /** The parked messages of these lanes leave memory for their tails. Written from feature level 4 on. */
    record SpillTails(int group, List<Long> lanes) implements SpillRecord {}

    /** Up to so many spilled places that a reset or a deletion has discarded stop pinning their batches. */
    record ReleaseDiscarded(int places) implements SpillRecord {}
}
