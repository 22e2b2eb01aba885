package io.raftmq.client;

/**
 * Thrown when an operation fails after the client has retried what it safely can. {@link #retryable()} tells whether a
 * later attempt may succeed, and {@link #outcomeUnknown()} whether the operation may have taken effect anyway.
 */
public final class RaftMqException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final FailureCode code;
    private final boolean retryable;
    private final boolean outcomeUnknown;

    public RaftMqException(FailureCode code, boolean retryable, boolean outcomeUnknown, String message) {
        super(code + ": " + Escapes.line(message));
        this.code = code;
        this.retryable = retryable;
        this.outcomeUnknown = outcomeUnknown;
    }

    public RaftMqException(
            FailureCode code, boolean retryable, boolean outcomeUnknown, String message, Throwable cause) {
        super(code + ": " + Escapes.line(message), cause);
        this.code = code;
        this.retryable = retryable;
        this.outcomeUnknown = outcomeUnknown;
    }

    /** Returns the reason for the failure. */
    public FailureCode code() {
        return code;
    }

    /** Returns whether the same operation may succeed later. */
    public boolean retryable() {
        return retryable;
    }

    /**
     * Returns whether the operation may have taken effect. If so, sending the message again can store it twice, unless
     * it has a dedupe key.
     */
    public boolean outcomeUnknown() {
        return outcomeUnknown;
    }
}
