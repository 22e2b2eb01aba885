package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.time.Timeline;
import io.raftmq.broker.partition.model.timer.DueTimer;
import java.util.List;

/** What keeps durations true when clocks change. Written from feature level 5 on. */
public sealed interface TimeRecord extends PartitionRecord {
    record SetTimeline(Timeline timeline) implements TimeRecord {}

    /** By slot of the timed batch that follows in the same entry: the delay from the entry's time, or 0 if its delivery time holds. */
    record Delays(List<Long> delaysMs) implements TimeRecord {
        public static final int MAX_SLOT_BYTES = 6;
    }

    /** These runs of timers get new due times. */
    record Retime(List<DueTimer> timers) implements TimeRecord {}
}
