package io.raftmq.broker.gateway.common;

import io.netty.util.concurrent.EventExecutor;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the partitions of one event loop send their batches in turn. A Raft entry costs about as much with one message as with a
 * hundred, and producers spread their messages over all queues, so sending each at once wastes most of the CPU. A batch leaves
 * at once if no other has the turn. Otherwise it gathers messages, but no longer than {@link #MAX_WAIT_MS}, so that a slow,
 * leaderless or busy partition does not hold up the rest.
 *
 * <p>A producer thread takes the queues in order, so threads that are acknowledged together send to the same queue next. The
 * largest batch goes first: its threads then catch up with those of smaller batches, and stay with them. Owned by the event loop.
 */
@SuppressWarnings("ReferenceEquality")
final class SendTurns {
    static final int MAX_WAIT_MS = 10;
    static final int MAX_LINGER_MS = 5;

    private final EventExecutor loop;
    private final boolean lingers;
    /** Oldest first, each with the timer that starts it when it is overdue. */
    private final Map<Turn, Future<?>> waiting = new LinkedHashMap<>();
    /** The turn that the waiting ones wait for. */
    private @Nullable Turn current;
    /** How many more sends the current turn lingers for after its batch was stored. */
    private int awaited;

    private record Turn(IntSupplier queued, Supplier<CompletableFuture<?>> send) {}

    /**
     * @param lingers whether a turn that acknowledged several sends lasts until as many new ones have arrived, so that they stay
     *     in one batch. Useful only if this loop has all partitions, since they would arrive at another one
     */
    SendTurns(EventExecutor loop, boolean lingers) {
        this.loop = loop;
        this.lingers = lingers;
    }

    /**
     * @param queued the number of sends that wait in the partition
     * @param send takes a batch of them and starts it
     */
    void take(IntSupplier queued, Supplier<CompletableFuture<?>> send) {
        Turn turn = new Turn(queued, send);
        if (current == null) {
            start(turn);
        } else {
            waiting.put(turn, loop.schedule(() -> start(turn), MAX_WAIT_MS, TimeUnit.MILLISECONDS));
        }
    }

    /** Called for each send that is queued for any of the loop's partitions. */
    void arrived() {
        Turn turn = current;
        if (turn != null && awaited > 0 && --awaited == 0) {
            // After the send's partition has asked for its turn.
            loop.execute(() -> end(turn));
        }
    }

    /** The newest turn replaces a slow one as the turn to wait for. */
    private void start(Turn turn) {
        Future<?> timer = waiting.remove(turn);
        if (timer != null) {
            timer.cancel(false);
        }
        current = turn;
        awaited = 0;
        long startNanos = loop.ticker().nanoTime();
        int before = turn.queued().getAsInt();
        CompletableFuture<?> batch = turn.send().get();
        int sends = before - turn.queued().getAsInt();
        var unused = batch.whenCompleteAsync(
                (result, thrown) -> {
                    if (lingers && sends > 1 && thrown == null && current == turn) {
                        linger(turn, sends, loop.ticker().nanoTime() - startNanos);
                    } else {
                        end(turn);
                    }
                },
                loop);
    }

    /** The limit follows the batch's own latency, so that a fast cluster is not slowed down by producers that do not return. */
    private void linger(Turn turn, int sends, long tookNanos) {
        awaited = sends;
        long limit = Math.min(2 * tookNanos, TimeUnit.MILLISECONDS.toNanos(MAX_LINGER_MS));
        var unused = loop.schedule(() -> end(turn), limit, TimeUnit.NANOSECONDS);
    }

    private void end(Turn turn) {
        if (current != turn) {
            return;
        }
        current = null;
        Turn largest = null;
        for (Turn next : waiting.keySet()) {
            if (largest == null || next.queued().getAsInt() > largest.queued().getAsInt()) {
                largest = next;
            }
        }
        if (largest != null) {
            start(largest);
        }
    }
}
