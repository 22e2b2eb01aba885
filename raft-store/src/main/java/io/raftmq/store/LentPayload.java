package io.raftmq.store;

import java.nio.ByteBuffer;

/** An entry's payload, checked against its CRC32C, in memory that the log has little of and gets back when this is closed. */
public interface LentPayload extends AutoCloseable {

    /** A direct buffer, from position 0 to its capacity. Not to be written, and not to be read once this is closed. */
    ByteBuffer bytes();

    @Override
    void close();
}
