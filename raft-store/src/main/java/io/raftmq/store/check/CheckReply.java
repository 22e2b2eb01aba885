package io.raftmq.store.check;

import io.raftmq.store.state.StateHash;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A replica's reply to a {@link CheckRequest}. Big-endian, of fixed length:
 *
 * <pre>
 * index(8) hashedBytes(8) hasHash(1) hash(16)
 * </pre>
 *
 * @param index the applied index of the replica's snapshot; negative if the replica does not take part
 * @param hashedBytes grows while the replica makes progress
 * @param hash null until it is complete
 */
record CheckReply(long index, long hashedBytes, @Nullable StateHash hash) {
    /** Also stands for a replica that did not reply. */
    static final CheckReply ABSENT = new CheckReply(-1, 0, null);

    private static final int BYTES = 33;

    boolean isAbsent() {
        return index < 0;
    }

    byte[] encode() {
        ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(index).putLong(hashedBytes);
        if (hash != null) {
            out.put((byte) 1).putLong(hash.high()).putLong(hash.low());
        }
        return out.array();
    }

    /** @throws IllegalArgumentException if the bytes are not a reply */
    static CheckReply decode(byte[] bytes) {
        if (bytes.length != BYTES) {
            throw new IllegalArgumentException("a state check reply has " + BYTES + " bytes, not " + bytes.length);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        return new CheckReply(
                in.getLong(), in.getLong(), in.get() == 0 ? null : new StateHash(in.getLong(), in.getLong()));
    }
}
