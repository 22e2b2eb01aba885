package io.raftmq.broker.net;

import io.raftmq.broker.api.Failures;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.ForwardRequest;
import org.jspecify.annotations.Nullable;

/**
 * Limits how long a forwarded send or administrative change may be in transit to one node. Otherwise it could wait in a socket while
 * a link is cut or that node is paused, and take effect long after its client gave up.
 *
 * <p>The clocks need not agree: a refusal tells the receiver's clock, and the sender repeats the request if its client still waits. Each
 * refusal doubles the lifetime, so a slow link makes progress. Thread-safe.
 */
public final class ForwardExpiry {
    private static final int MIN_LIFETIME_MS = 1_000;
    private static final int MAX_LIFETIME_MS = 32_000;
    private static final long CLOCK_BASE_MS = System.currentTimeMillis() - System.nanoTime() / 1_000_000;

    private volatile long offsetMs;
    private volatile int lifetimeMs = MIN_LIFETIME_MS;

    /** Monotonic. It starts at the wall clock, so that an offset of 0 is usually right. */
    public static long clockMs() {
        return CLOCK_BASE_MS + System.nanoTime() / 1_000_000;
    }

    /** The receiver's side. Null if the request is in time. */
    public static @Nullable Failure refusal(ForwardRequest request, long nowMs) {
        if (request.getLifetimeMs() == 0 || Math.abs(nowMs - request.getSentAtMs()) <= request.getLifetimeMs()) {
            return null;
        }
        return Failures.of(ErrorCode.NOT_READY, "the request took too long to reach the leader; send again").toBuilder()
                .setClockMs(nowMs)
                .build();
    }

    public static boolean isRefusal(Failure failure) {
        return failure.getClockMs() != 0;
    }

    ForwardRequest stamp(ForwardRequest.Builder request, long nowMs) {
        return request.setSentAtMs(nowMs + offsetMs).setLifetimeMs(lifetimeMs).build();
    }

    void served(ForwardRequest request, long nowMs) {
        if (nowMs + offsetMs - request.getSentAtMs() < MIN_LIFETIME_MS / 2) {
            lifetimeMs = MIN_LIFETIME_MS;
        }
    }

    void failed(ForwardRequest request, Failure failure, long nowMs) {
        if (isRefusal(failure)) {
            offsetMs = failure.getClockMs() - nowMs;
            lifetimeMs = Math.min(MAX_LIFETIME_MS, 2 * request.getLifetimeMs());
        }
    }
}
