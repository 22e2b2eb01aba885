package io.raftmq.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;

/**
 * The payload that takes the place of an entry which no replica can read. It is copied and backed up like any other, but never replayed:
 * a replica must get the entry's effects with a snapshot.
 */
public final class Tombstone {
    /** No entry of a partition or of the metadata begins with a zero byte. */
    private static final ByteBuffer PAYLOAD = ByteBuffer.wrap("\0RMQ LOST ENTRY\0".getBytes(UTF_8));

    public static final int BYTES = PAYLOAD.remaining();

    private Tombstone() {}

    public static ByteBuffer payload() {
        return PAYLOAD.asReadOnlyBuffer();
    }

    public static boolean is(ByteBuffer payload) {
        return PAYLOAD.equals(payload);
    }
}
