package io.raftmq.broker.tool.recovery;

/** A recovery is refused or cannot continue; the message says why and what to do. */
public final class RecoveryException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final boolean unreachable;

    public RecoveryException(String message) {
        this(message, false);
    }

    private RecoveryException(String message, boolean unreachable) {
        super(message);
        this.unreachable = unreachable;
    }

    /** Restores the thread's interrupt status. */
    public static RecoveryException interrupted() {
        Thread.currentThread().interrupt();
        return unreachable("the coordinating node is stopping");
    }

    public static RecoveryException unreachable(String message) {
        return new RecoveryException(message, true);
    }

    /** Whether the cause is that a node did not respond. */
    public boolean isUnreachable() {
        return unreachable;
    }
}
