package io.raftmq.store;

import java.nio.ByteBuffer;

/** An entry's payload, verified against its CRC32C, in a buffer from a small pool. Closing it returns the buffer. */
public interface LentPayload extends AutoCloseable {

    /** Returns a direct buffer, valid from position 0 to its capacity. Do not write to it, or read it after closing. */
    ByteBuffer bytes();

    @Override
    void close();
}
