package io.raftmq.store.check;

import io.raftmq.store.GroupId;
import io.raftmq.store.state.StateHash;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A leader's request to one replica. Big-endian, of fixed length:
 *
 * <pre>
 * version(1) step(1) topicUid(8) partition(4) incarnation(4) check(8) index(8) hasMajority(1) majority(16)
 * </pre>
 *
 * @param incarnation of the voter that is meant; another replica at the same address does not answer in its place
 * @param check a random number that identifies the check
 * @param index for {@link Step#HASH}, the applied index to hash
 * @param majority for {@link Step#MISMATCH}, the hash that a majority of the voters has, if there is one
 */
record CheckRequest(
        Step step,
        GroupId group,
        int incarnation,
        long check,
        long index,
        @Nullable StateHash majority) {
    /** Covers the input of the hash, too: nodes that hash differently must not compare their results. */
    private static final byte VERSION = 1;

    private static final int BYTES = 51;

    /** A step is sent as its position in this list. */
    private static final List<Step> STEPS = List.of(Step.BEGIN, Step.HASH, Step.ABORT, Step.MATCH, Step.MISMATCH);

    enum Step {
        /** Take a snapshot now, and another at each empty entry until {@link #HASH} matches one. */
        BEGIN,
        /** Hash the snapshot with that applied index. Repeated until the hash is ready. */
        HASH,
        /** Ends the check: fewer than two replicas delivered a hash. */
        ABORT,
        /** Ends the check: all hashes were equal. */
        MATCH,
        /** Ends the check: the hashes differed. */
        MISMATCH
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES)
                .put(VERSION)
                .put((byte) STEPS.indexOf(step))
                .putLong(group.topicUid())
                .putInt(group.partition())
                .putInt(incarnation)
                .putLong(check)
                .putLong(index);
        if (majority != null) {
            out.put((byte) 1).putLong(majority.high()).putLong(majority.low());
        }
        return out.array();
    }

    /** @throws IllegalArgumentException if the bytes are not a request of this version */
    static CheckRequest decode(byte[] bytes) {
        if (bytes.length != BYTES || bytes[0] != VERSION || bytes[1] < 0 || bytes[1] >= STEPS.size()) {
            throw new IllegalArgumentException("not a state check request of version " + VERSION);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes).position(2);
        return new CheckRequest(
                STEPS.get(bytes[1]),
                new GroupId(in.getLong(), in.getInt()),
                in.getInt(),
                in.getLong(),
                in.getLong(),
                in.get() == 0 ? null : new StateHash(in.getLong(), in.getLong()));
    }
}
