package io.raftmq.broker.gateway.common;

import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the partitions of one event loop send their batches in turn. A Raft entry costs about as much with one message as with a
 * hundred, and producers spread their messages over all queues, so sending each at once wastes most of the CPU. A batch leaves
 * at once if no other is in flight. Otherwise it gathers messages until the others have completed, but no longer than
 * {@link #MAX_WAIT_MS}, so that a slow or leaderless partition does not hold up the rest. Owned by the event loop.
 */
final class SendTurns {
    static final int MAX_WAIT_MS = 10;

    private final EventExecutor loop;
    private final ArrayDeque<Turn> waiting = new ArrayDeque<>();
    /** The turn that the waiting ones wait for. */
    private @Nullable Turn current;

    /** @param send starts the batch; its result is completed on the event loop */
    private record Turn(Supplier<CompletableFuture<?>> send) {}

    SendTurns(EventExecutor loop) {
        this.loop = loop;
    }

    void take(Supplier<CompletableFuture<?>> send) {
        Turn turn = new Turn(send);
        if (current == null) {
            start(turn);
            return;
        }
        waiting.add(turn);
        var unused = loop.schedule(() -> overdue(turn), MAX_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /** Turns become overdue in the order in which they wait. */
    @SuppressWarnings("ReferenceEquality")
    private void overdue(Turn turn) {
        if (waiting.peek() == turn) {
            start(waiting.remove());
        }
    }

    /** The newest turn replaces a slow one as the turn to wait for. */
    @SuppressWarnings("ReferenceEquality")
    private void start(Turn turn) {
        current = turn;
        var unused = turn.send()
                .get()
                .whenCompleteAsync(
                        (result, thrown) -> {
                            if (current == turn) {
                                current = null;
                                if (!waiting.isEmpty()) {
                                    start(waiting.remove());
                                }
                            }
                        },
                        loop);
    }
}
