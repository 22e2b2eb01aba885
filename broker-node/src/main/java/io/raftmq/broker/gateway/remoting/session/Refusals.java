package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.ErrorCode;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns whatever a request failed with into RocketMQ's response code and a remark. */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private Refusals() {}

    static RefusedException memoryFull() {
        return new RefusedException(
                ResponseCode.SYSTEM_BUSY, "[MEMORY]broker busy: the node's request memory is full; retry later");
    }

    public static Command response(Command request, Throwable thrown) {
        Throwable cause = Futures.cause(thrown);
        if (cause instanceof RefusedException refused) {
            return request.response(refused.code()).withRemark(String.valueOf(refused.getMessage()));
        }
        if (cause instanceof CallFailedException failed) {
            return request.response(code(failed.code())).withRemark(failed.code() + ": " + failed.getMessage());
        }
        if (cause instanceof RejectedExecutionException) {
            return request.response(ResponseCode.SERVICE_NOT_AVAILABLE).withRemark("the node is stopping");
        }
        LOG.error("RocketMQ request {}: internal error", request.code(), cause);
        return request.response(ResponseCode.SYSTEM_ERROR).withRemark("internal error in the broker; see its log");
    }

    private static int code(ErrorCode code) {
        return switch (code) {
            case FORBIDDEN, UNAUTHENTICATED -> ResponseCode.NO_PERMISSION;
            case UNKNOWN_TOPIC -> ResponseCode.TOPIC_NOT_EXIST;
            case UNKNOWN_GROUP -> ResponseCode.SUBSCRIPTION_GROUP_NOT_EXIST;
            case BUSY, QUOTA_EXCEEDED -> ResponseCode.SYSTEM_BUSY;
            case NOT_LEADER, NOT_META_LEADER, NOT_READY, TIMED_OUT, DISK_FULL, DAMAGED_DATA ->
                ResponseCode.SERVICE_NOT_AVAILABLE;
            case MESSAGE_TOO_LARGE, FRAME_TOO_LARGE, DELIVERY_TIME_TOO_FAR -> ResponseCode.MESSAGE_ILLEGAL;
            case BAD_FILTER -> ResponseCode.SUBSCRIPTION_PARSE_FAILED;
            case INVALID_ARGUMENT, INVALID_NAME, UNKNOWN_PARTITION -> ResponseCode.INVALID_PARAMETER;
            default -> ResponseCode.SYSTEM_ERROR;
        };
    }
}
