package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.Status;
import io.raftmq.broker.gateway.grpc.proto.StatusOnly;
import io.raftmq.client.wire.ErrorCode;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the outcome of a call into a status of RocketMQ's protocol. */
public final class Statuses {
    public static final Status OK = of(Code.OK, "OK");
    public static final StatusOnly ONLY_OK = only(OK);

    private static final Logger LOG = LoggerFactory.getLogger(Statuses.class);

    private Statuses() {}

    public static Status of(Code code, String message) {
        return Status.newBuilder().setCode(code).setMessage(message).build();
    }

    public static StatusOnly only(Status status) {
        return StatusOnly.newBuilder().setStatus(status).build();
    }

    public static Status of(Throwable thrown) {
        Throwable cause = Futures.cause(thrown);
        if (cause instanceof StatusException refused) {
            return of(refused.code(), String.valueOf(refused.getMessage()));
        }
        if (cause instanceof CallFailedException failed) {
            return of(code(failed.code()), failed.code() + ": " + failed.getMessage());
        }
        if (cause instanceof RejectedExecutionException) {
            return of(Code.HA_NOT_AVAILABLE, "the node is stopping");
        }
        LOG.error("gRPC call: internal error", cause);
        return of(Code.INTERNAL_SERVER_ERROR, "internal error in the broker; see its log");
    }

    /** The status of a response with several entries: their common one, or MULTIPLE_RESULTS. */
    public static Status ofAll(List<Status> entries) {
        Status first = entries.get(0);
        for (Status entry : entries) {
            if (entry.getCode() != first.getCode()) {
                return of(Code.MULTIPLE_RESULTS, "the entries have different results");
            }
        }
        return first;
    }

    private static Code code(ErrorCode code) {
        return switch (code) {
            case UNAUTHENTICATED -> Code.UNAUTHORIZED;
            case FORBIDDEN -> Code.FORBIDDEN;
            case UNKNOWN_TOPIC -> Code.TOPIC_NOT_FOUND;
            case UNKNOWN_GROUP -> Code.CONSUMER_GROUP_NOT_FOUND;
            // The only code at which clients back off.
            case BUSY, QUOTA_EXCEEDED -> Code.TOO_MANY_REQUESTS;
            case NOT_LEADER, NOT_META_LEADER, NOT_READY, DISK_FULL -> Code.HA_NOT_AVAILABLE;
            case TIMED_OUT -> Code.PROXY_TIMEOUT;
            case MESSAGE_TOO_LARGE, FRAME_TOO_LARGE -> Code.MESSAGE_BODY_TOO_LARGE;
            case DELIVERY_TIME_TOO_FAR -> Code.ILLEGAL_DELIVERY_TIME;
            case BAD_FILTER, SUBSCRIPTION_CONFLICT, STALE_SUBSCRIPTION -> Code.ILLEGAL_FILTER_EXPRESSION;
            case WRONG_GROUP_MODE -> Code.ILLEGAL_CONSUMER_GROUP;
            case LEASE_EXPIRED -> Code.INVALID_RECEIPT_HANDLE;
            case FEATURE_LEVEL, DEDUPE_KEY_TAKEN -> Code.PRECONDITION_FAILED;
            case INVALID_ARGUMENT, INVALID_NAME, UNKNOWN_PARTITION -> Code.BAD_REQUEST;
            default -> Code.INTERNAL_SERVER_ERROR;
        };
    }
}
