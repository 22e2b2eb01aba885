package io.raftmq.store.raft;

import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateStore;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Where the group's log stood when this replica joined it. Everything that an erased predecessor with the same address voted for
 * or acknowledged lies at or before this point.
 *
 * @param term the term of a leader that knew {@code index} to be committed
 * @param index the group's commit index, read after this replica was created
 */
record JoinPoint(long term, long index) {
    private static final byte VERSION = 1;

    /** Of a replica that has forgotten nothing, such as an initial voter. */
    static final JoinPoint FOUNDER = new JoinPoint(0, 0);

    /** Whether a log that ends with this entry contains everything that was committed at the join point. */
    boolean isReachedBy(long lastTerm, long lastIndex) {
        return lastTerm > term || (lastTerm == term && lastIndex >= index);
    }

    /** Durable with the next flush of the state. */
    void write(StateStore store, GroupId group) {
        byte[] value = ByteBuffer.allocate(1 + 2 * Long.BYTES)
                .put(VERSION)
                .putLong(term)
                .putLong(index)
                .array();
        store.writeLocal(group, changes -> changes.put(LocalKinds.JOIN_POINT, 0, value));
    }

    static @Nullable JoinPoint read(StateStore store, GroupId group) {
        byte @Nullable [] value = store.readLocal(group, LocalKinds.JOIN_POINT, 0);
        if (value == null) {
            return null;
        }
        ByteBuffer buffer = ByteBuffer.wrap(value);
        if (buffer.get() != VERSION) {
            throw new IllegalStateException(group + ": the join point has an unknown version: upgrade this node");
        }
        return new JoinPoint(buffer.getLong(), buffer.getLong());
    }
}
