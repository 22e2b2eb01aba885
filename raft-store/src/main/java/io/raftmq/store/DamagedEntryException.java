package io.raftmq.store;

/** The entry's bytes on this node's disk fail their CRC32C. They are not served; a peer may have an intact copy. */
public final class DamagedEntryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public DamagedEntryException(String message) {
        super(message);
    }
}
