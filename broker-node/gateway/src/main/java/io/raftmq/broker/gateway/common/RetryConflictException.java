package io.raftmq.broker.gateway.common;

/** A send was not stored, because its partition knows another attempt with the same key that may or may not be the same send. */
public final class RetryConflictException extends RuntimeException {
    private static final long serialVersionUID = 1;

    RetryConflictException() {
        super("another attempt has the same retry key", null, false, false);
    }
}
