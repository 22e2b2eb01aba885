package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.held.BodyId;
import java.util.List;

/** Changes of what is held. */
public sealed interface HeldRecord extends PartitionRecord {
    /** Neighbouring held messages, all of one run. */
    record Range(long first, int count) {
        long end() {
            return first + count;
        }
    }

    /** Held messages join the queue, in this order. */
    record Release(List<Range> ranges) implements HeldRecord {}

    /** Held messages are forgotten. */
    record Forget(List<Range> ranges) implements HeldRecord {}

    /** The held batch that follows in the same entry, whose first message is {@code firstId}, was sent by this user. */
    record Own(String user, long firstId) implements HeldRecord {}

    /**
     * A body's bytes once more: it lies here from now on.
     *
     * @param batchAt where the batch begins within the record's body
     * @param batchBytes its length; 0 if its entry was given up, which needs feature level 4
     */
    record Carry(BodyId body, int batchAt, int batchBytes) implements HeldRecord {}

    /** Bodies that nothing needs any more are forgotten; those that something does stay. */
    record DropBodies(List<BodyId> bodies) implements HeldRecord {}
}
