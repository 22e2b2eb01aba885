package io.raftmq.broker.gateway.remoting.session;

import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.gateway.common.Futures;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.gateway.remoting.codec.RefusedException;
import io.raftmq.broker.gateway.remoting.codec.ResponseCode;
import io.raftmq.client.wire.ErrorCode;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns whatever a request failed with into RocketMQ's response code and a remark. */
public final class Refusals {
    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    private static final int QUERY_CONSUMER_OFFSET = 14;
    private static final int CREATE_TOPIC = 17;
    private static final int SEND_BACK = 36;
    private static final int GET_CONSUMER_LIST = 38;
    private static final int DELETE_TOPIC = 215;
    private static final Duration AFTER_CLIENT_TIMEOUT = Duration.ofSeconds(6);

    private static final int FIRST_5X_VERSION = 413;
    private static final Set<Integer> ANSWERS =
            Set.of(ResponseCode.SUCCESS, ResponseCode.QUERY_NOT_FOUND, ResponseCode.TOPIC_NOT_EXIST);

    /** What clients themselves use for a failed offset query; -1 means that there is no offset. */
    private static final String QUERY_FAILED = "-2";

    private Refusals() {}

    /**
     * How long after its request a response may be sent at the earliest. Some clients misread an error but handle a timeout (at most
     * 5 s), so the error must arrive too late. A 4.x client takes it for "no offset" and skips its backlog. The Go client takes it for
     * a stored retry and drops the message, for a changed topic, or for an empty group and drops its queues.
     */
    static Duration notBefore(Command request, Command response) {
        boolean isTransient =
                response.code() == ResponseCode.SYSTEM_BUSY || response.code() == ResponseCode.SERVICE_NOT_AVAILABLE;
        boolean misread = switch (request.code()) {
            case QUERY_CONSUMER_OFFSET ->
                isTransient || (request.version() < FIRST_5X_VERSION && !ANSWERS.contains(response.code()));
            case SEND_BACK, CREATE_TOPIC, DELETE_TOPIC ->
                response.code() != ResponseCode.SUCCESS && ClientKind.of(request) == ClientKind.GO;
            case GET_CONSUMER_LIST -> isTransient && ClientKind.of(request) == ClientKind.GO;
            default -> false;
        };
        return misread ? AFTER_CLIENT_TIMEOUT : Duration.ZERO;
    }

    static RefusedException memoryFull() {
        return new RefusedException(
                ResponseCode.SYSTEM_BUSY, "[MEMORY]broker busy: the node's request memory is full; retry later");
    }

    /** A client that would skip its backlog after a failed offset query gets the offset that makes it ask again. */
    public static Command response(Command request, Throwable thrown) {
        Command error = error(request, thrown);
        if (request.code() == QUERY_CONSUMER_OFFSET
                && ClientKind.of(request).skipsAfterTimeout()
                && !ANSWERS.contains(error.code())) {
            return request.success()
                    .withFields(Map.of("offset", QUERY_FAILED))
                    .withRemark(String.valueOf(error.remark()));
        }
        return error;
    }

    private static Command error(Command request, Throwable thrown) {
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
