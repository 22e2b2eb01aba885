package io.raftmq.store;

/** Receives the changes of a pure state machine. */
public interface StateWriter {
    void put(byte[] key, byte[] value);

    void delete(byte[] key);

    /** Deletes every key in [from, to). */
    void deleteRange(byte[] from, byte[] to);
}
