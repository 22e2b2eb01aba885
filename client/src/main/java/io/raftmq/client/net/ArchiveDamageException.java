package io.raftmq.client.net;

/** The cause of a read's failure at a damaged archived object. Later messages may be readable. */
public final class ArchiveDamageException extends Exception {
    private static final long serialVersionUID = 1L;

    private final long endOffset;

    ArchiveDamageException(long endOffset) {
        super("the damage ends before offset " + endOffset, null, false, false);
        this.endOffset = endOffset;
    }

    /** The offset after the damage that caused a failure; 0 if it has another cause. */
    public static long endOf(Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ArchiveDamageException damage) {
                return damage.endOffset;
            }
        }
        return 0;
    }
}
