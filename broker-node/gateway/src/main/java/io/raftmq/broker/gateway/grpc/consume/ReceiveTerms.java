package io.raftmq.broker.gateway.grpc.consume;

import io.raftmq.broker.gateway.common.lease.Demand;
import io.raftmq.broker.gateway.grpc.codec.Names;
import io.raftmq.broker.gateway.grpc.codec.ProtoTimes;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.ReceiveMessageRequest;
import io.raftmq.broker.gateway.grpc.proto.Resource;
import io.raftmq.broker.gateway.grpc.route.RouteHandlers;
import java.util.Map;

/**
 * A checked ReceiveMessage request.
 *
 * @param named the topic as the client names it
 * @param queue tells apart the concurrent receives of a push consumer; each covers all partitions
 * @param invisibleMs of a simple consumer
 */
record ReceiveTerms(
        Resource named,
        String topic,
        String group,
        String filter,
        boolean isPush,
        int queue,
        int batchSize,
        int invisibleMs,
        long waitMs,
        String attemptId) {
    static final int MIN_INVISIBLE_MS = 1_000;
    static final int MAX_INVISIBLE_MS = 12 * 3_600_000;

    private static final int MAX_BATCH = 1_000;
    /** The id is kept after the call has ended. */
    private static final int MAX_ATTEMPT_ID_CHARS = 255;
    /** Below the time after which a client without calls counts as gone. */
    private static final long MAX_WAIT_MS = 60_000;

    private static final long DEFAULT_WAIT_MS = 20_000;
    /** The response must arrive before the call's deadline, which some clients set to the polling time itself. */
    private static final long MARGIN_MS = 500;

    private static final long MAX_GRACE_MS = 5_000;
    private static final long MAX_OVERTIME_MS = 20_000;

    /** @param deadlineMs the time left until the client gives up */
    static ReceiveTerms of(
            ReceiveMessageRequest request, String topic, String group, long deadlineMs, int featureLevel) {

        if (request.getBatchSize() < 1) {
            throw new StatusException(Code.BAD_REQUEST, "the batch size must be at least 1");
        }
        long waitMs = request.hasLongPollingTimeout()
                ? ProtoTimes.millis(request.getLongPollingTimeout())
                : defaultWaitMs(deadlineMs);
        if (waitMs < 0) {
            throw new StatusException(Code.ILLEGAL_POLLING_TIME, "the long polling time must not be negative");
        }
        if (request.getAttemptId().length() > MAX_ATTEMPT_ID_CHARS) {
            throw new StatusException(
                    Code.BAD_REQUEST, "an attempt id has at most " + MAX_ATTEMPT_ID_CHARS + " characters");
        }
        boolean push = request.getAutoRenew();
        return new ReceiveTerms(
                Names.echo(request.getMessageQueue().getTopic()),
                topic,
                group,
                Names.filter(request.getFilterExpression(), featureLevel),
                push,
                push ? Math.floorMod(request.getMessageQueue().getId(), RouteHandlers.MAX_ADDRESSES) : 0,
                Math.min(MAX_BATCH, request.getBatchSize()),
                push ? 0 : invisibleMs(ProtoTimes.millis(request.getInvisibleDuration()), MIN_INVISIBLE_MS),
                Math.max(0, Math.min(Math.min(waitMs, MAX_WAIT_MS), deadlineMs - MARGIN_MS)),
                request.getAttemptId());
    }

    /** Early clients name no polling time. Their deadline is that time plus a request timeout, which is meant for the response. */
    private static long defaultWaitMs(long deadlineMs) {
        return Math.max(0, Math.min(DEFAULT_WAIT_MS, deadlineMs - Math.min(MAX_GRACE_MS, deadlineMs / 3)));
    }

    static int invisibleMs(long ms, int min) {
        if (ms < min || ms > MAX_INVISIBLE_MS) {
            throw new StatusException(
                    Code.ILLEGAL_INVISIBLE_TIME,
                    "the invisible time is " + ms + " ms; it must be from " + min + " ms to 12 hours");
        }
        return (int) ms;
    }

    /** @param onePerGroup whether the response may hold only one message of each message group */
    Demand demand(String currentFilter, int maxMessages, boolean onePerGroup, long pausedMs, long deadlineMs) {
        long leftMs = Math.max(0, waitMs - pausedMs);
        long overtimeMs = Math.max(0, Math.min(MAX_OVERTIME_MS, deadlineMs - MARGIN_MS - leftMs));
        return new Demand(
                Map.of(topic, currentFilter),
                maxMessages,
                onePerGroup ? 1 : batchSize,
                isPush() ? Demand.RENEWED : invisibleMs,
                leftMs,
                Math.min(MAX_GRACE_MS, overtimeMs),
                overtimeMs,
                Demand.ALL,
                isPush());
    }
}
