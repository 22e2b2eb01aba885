package io.raftmq.broker.gateway.grpc.consume;

import java.util.concurrent.CompletableFuture;

/**
 * Keeps a push consumer from filling its cache for one queue, since it would then stop receiving for a second. The client asks for as
 * many messages as fit, up to a batch, and gets one less. If few fit, its receive first waits for acks. Not thread-safe.
 */
final class ClientCache {
    /** A request for this many is served at once. */
    private static final int LARGE_REQUEST = 16;

    /** A pause ends when a quarter of the held messages are finished, or this many. */
    private static final int MAX_AWAITED = 24;

    private static final long MIN_PAUSE_MS = 20;
    private static final long MAX_PAUSE_MS = 1_000;

    /** The last slot is filled after this long, since the other messages may never finish. */
    private static final long MIN_FULL_MS = 1_000;

    /** A large cache is not short of work, and its queue may wait long for its turn at the listener. */
    private static final long FULL_MS_PER_MESSAGE = 100;

    /**
     * How to serve a receive.
     *
     * @param maxMessages 0 to respond without any, so that the client reports its room again
     * @param pauseMs how long to wait for {@link #room} first
     */
    record Plan(int maxMessages, long pauseMs) {}

    /** Delivered on this connection and not finished. The client may hold more. */
    private int held;

    private int awaited;
    private CompletableFuture<Boolean> room = CompletableFuture.completedFuture(true);
    private boolean hasSeveralSlots;
    private boolean full;
    private long fullSinceMs;

    /** Called once for each receive, with its batch size and polling time. */
    Plan plan(int asked, long waitMs, long nowMs) {
        hasSeveralSlots |= asked > 1;
        if (!full) {
            fullSinceMs = nowMs;
        }
        full = asked == 1;
        long maxPauseMs = Math.min(MAX_PAUSE_MS, waitMs / 2);
        // A millisecond for each held message, which keeps the listener busy meanwhile.
        long pauseMs = Math.max(MIN_PAUSE_MS, held);
        if (!full) {
            boolean gathers = asked < LARGE_REQUEST && asked < held / 4;
            return new Plan(asked - 1, gathers ? Math.min(pauseMs, maxPauseMs) : 0);
        }
        long fullMs = nowMs - fullSinceMs;
        long leftMs = Math.max(MIN_FULL_MS, held * FULL_MS_PER_MESSAGE) - fullMs;
        if (!hasSeveralSlots || leftMs <= 0 || maxPauseMs < MIN_PAUSE_MS) {
            return new Plan(1, 0);
        }
        return new Plan(0, Math.min(Math.max(pauseMs, fullMs), Math.min(leftMs, maxPauseMs)));
    }

    /** Completes when enough messages have finished from now on, unless this is called again first. */
    CompletableFuture<Boolean> room() {
        awaited = Math.max(1, Math.min(MAX_AWAITED, held / 4));
        room = new CompletableFuture<>();
        return room;
    }

    void delivered(int messages) {
        held += messages;
    }

    void released(int messages) {
        held -= messages;
        awaited = Math.max(0, awaited - messages);
        if (awaited == 0) {
            room.complete(true);
        }
    }
}
