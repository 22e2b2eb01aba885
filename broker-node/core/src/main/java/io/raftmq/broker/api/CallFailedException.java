package io.raftmq.broker.api;

import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;

/** A request to {@link BrokerApi} failed. */
public final class CallFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final transient Failure failure;

    public CallFailedException(Failure failure) {
        super(failure.getMessage(), null, false, false);
        this.failure = failure;
    }

    /** A refusal: nothing was done. */
    public CallFailedException(ErrorCode code, String message) {
        this(Failures.of(code, message));
    }

    public Failure failure() {
        return failure;
    }

    public ErrorCode code() {
        return ErrorCode.of(failure.getCode());
    }

    /** Whether the request may have taken effect. */
    public boolean outcomeUnknown() {
        return failure.getOutcomeUnknown();
    }
}
