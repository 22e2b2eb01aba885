package io.raftmq.broker.gateway.common.lease;

/**
 * How many messages a push consumer may hold: one batch, and as many more as it has finished in about half a consume timeout. That
 * grows until all of its threads are busy, whose number the protocol does not tell. Not thread-safe.
 */
final class Pace {
    static final int FIRST_WINDOW = 32;

    /** Bounds what the node remembers for a consumer. */
    private static final int MAX_WINDOW = 100_000;

    private int held;
    private double finished;

    int room() {
        return (int) Math.min(MAX_WINDOW, FIRST_WINDOW + finished) - held;
    }

    void delivered(int messages) {
        held += messages;
    }

    /** @param done whether the consumer has processed them, with any result */
    void released(int messages, boolean done) {
        held -= messages;
        finished += done ? messages : 0;
    }

    /** Called once a second. */
    void tick(long consumeTimeoutMs) {
        finished *= Math.exp(-2_000.0 / consumeTimeoutMs);
    }
}
