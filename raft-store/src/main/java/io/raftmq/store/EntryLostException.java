package io.raftmq.store;

/** The entry was given up, and a {@link Tombstone} is in its place. */
public final class EntryLostException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public EntryLostException(String message) {
        super(message);
    }
}
