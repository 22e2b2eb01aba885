package io.raftmq.broker.partition.format;

import io.raftmq.broker.partition.model.group.Kept;
import io.raftmq.broker.partition.model.story.RedeliveryId;
import java.nio.ByteBuffer;

/** Changes by which a group's progress passes between consumers that take leases and consumers that read by offset. */
public sealed interface TakeoverRecord extends PartitionRecord {

    int group();

    /** The committed offset becomes the cursor, unless there is one. The partition has no owner any more. */
    record ToLeases(int group) implements TakeoverRecord {}

    /** The cursor becomes the committed offset. Nothing below it is outstanding. */
    record ToOffsets(int group) implements TakeoverRecord {}

    /**
     * Stores a message that retention has removed, for one group. The leader learns its location from replay, and then writes
     * {@link Adopt}.
     *
     * @param batch of that one message; it ends the record
     */
    record Enclose(int group, long offset, ByteBuffer batch) implements TakeoverRecord {}

    /** A message that a classic consumer sent back becomes a retry that is due, or a dead letter. */
    record Adopt(int group, RedeliveryId id, Kept place, int attempts, boolean dead) implements TakeoverRecord {}
}
