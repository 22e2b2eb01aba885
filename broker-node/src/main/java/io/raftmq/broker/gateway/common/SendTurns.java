package io.raftmq.broker.gateway.common;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.GroupId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Lets the partitions of a node send their batches in turn. A Raft entry costs about as much with one message as with a
 * hundred, and producers spread their messages over all queues, so sending each at once wastes most of the CPU. A batch leaves
 * at once if no other has the turn. Otherwise it gathers messages, but no longer than {@link #MAX_WAIT_MS}, so that a slow,
 * leaderless or busy partition does not hold up the rest.
 *
 * <p>A producer thread takes the queues in order, so threads that are acknowledged together send to the same queue next. The
 * largest batch goes first: its threads then catch up with those of smaller batches, and stay with them. A turn that acknowledged
 * several sends lasts until as many new ones have arrived, so that they stay in one batch. While such threads
 * {@linkplain QueueRotation dominate}, a batch waits up to {@link #MAX_MERGE_WAIT_MS} for those just behind it. Otherwise a cluster whose
 * commits are slow would stay at small batches, which keep it slow.
 *
 * <p>Thread-safe. Each partition calls it on its own event loop, where its batches are started too.
 */
final class SendTurns {
    static final int MAX_WAIT_MS = 10;
    static final int MAX_LINGER_MS = 5;
    static final int MAX_MERGE_WAIT_MS = 100;
    private static final int MAX_MERGE_DISTANCE = 8;
    private static final int ENOUGH_SENDS = 16;
    private static final int ENOUGH_ROTATING_SENDS = 64;

    private final QueueRotation rotation = new QueueRotation();
    /** Oldest first. */
    private final Map<GroupId, Turn> waiting = new LinkedHashMap<>();
    /** The turn that the waiting ones wait for. */
    private @Nullable Turn current;

    private static final class Turn {
        final EventExecutor loop;
        final GroupId partition;
        final IntSupplier queued;
        final Supplier<CompletableFuture<?>> send;
        /** The value of {@link #queued} for other loops, while it waits. */
        int size;

        final long askedNanos;
        /** Starts it when it is overdue. */
        @Nullable
        Future<?> timer;
        /** The node's new sends since its batch was stored. */
        int arrivals;
        /** The number of arrivals that ends its linger; 0 until it lingers. */
        int awaited;

        Turn(EventExecutor loop, GroupId partition, IntSupplier queued, Supplier<CompletableFuture<?>> send) {
            this.loop = loop;
            this.partition = partition;
            this.queued = queued;
            this.send = send;
            this.askedNanos = loop.ticker().nanoTime();
            this.size = queued.getAsInt();
        }
    }

    /**
     * A partition asks for one turn at a time.
     *
     * @param queued the number of sends that wait in the partition
     * @param send takes a batch of them and starts it
     */
    void take(EventExecutor loop, GroupId partition, IntSupplier queued, Supplier<CompletableFuture<?>> send) {
        Turn turn = new Turn(loop, partition, queued, send);
        synchronized (this) {
            if (current != null) {
                waiting.put(partition, turn);
                setTimer(turn);
                return;
            }
            current = turn;
        }
        start(turn);
    }

    /** A batch of this many sends needs no turn. */
    synchronized int enoughSends() {
        return rotation.isDetected() ? ENOUGH_ROTATING_SENDS : ENOUGH_SENDS;
    }

    /** Called for each send that is queued. */
    synchronized void arrived(EventExecutor loop, GroupId partition) {
        rotation.arrived(partition, loop.ticker().nanoTime());
        Turn own = waiting.get(partition);
        if (own != null) {
            own.size++;
        }
        Turn turn = current;
        if (turn != null && ++turn.arrivals == turn.awaited) {
            // After the send's partition has asked for its turn.
            loop.execute(() -> end(turn));
        }
    }

    /** Called before a batch's sends are acknowledged: the first producer can be back on another loop before the last is told. */
    synchronized void acknowledging(EventExecutor loop, GroupId partition, int sends, long tookNanos) {
        rotation.acknowledged(partition, sends, tookNanos, loop.ticker().nanoTime());
        if (current != null && current.awaited == 0 && current.partition.equals(partition)) {
            current.arrivals = 0;
        }
    }

    /** The newest turn replaces a slow one as the turn to wait for. */
    private void startOverdue(Turn turn) {
        synchronized (this) {
            if (waiting.get(turn.partition) != turn) {
                return;
            }
            if (waitsToMerge(turn)) {
                setTimer(turn);
                return;
            }
            waiting.remove(turn.partition);
            current = turn;
        }
        start(turn);
    }

    private void setTimer(Turn turn) {
        turn.timer = turn.loop.schedule(() -> startOverdue(turn), MAX_WAIT_MS, TimeUnit.MILLISECONDS);
    }

    /** Whether the threads that have the turn will reach this queue within a few sends. */
    private boolean waitsToMerge(Turn turn) {
        return rotation.isDetected()
                && current != null
                && current.partition.topicUid() == turn.partition.topicUid()
                && current.partition.partition() < turn.partition.partition()
                && turn.partition.partition() - current.partition.partition() < MAX_MERGE_DISTANCE
                && turn.loop.ticker().nanoTime() - turn.askedNanos < TimeUnit.MILLISECONDS.toNanos(MAX_MERGE_WAIT_MS);
    }

    /** Whether the threads of one turn have moved on to the other. Equal groups would never meet if they alternated. */
    private boolean continues(Turn ended, Turn next) {
        return rotation.isDetected() && next.partition.equals(QueueRotation.after(ended.partition));
    }

    private void start(Turn turn) {
        if (turn.timer != null) {
            turn.timer.cancel(false);
        }
        long startNanos = turn.loop.ticker().nanoTime();
        int before = turn.queued.getAsInt();
        CompletableFuture<?> batch = turn.send.get();
        int sends = before - turn.queued.getAsInt();
        var unused = batch.whenCompleteAsync(
                (result, thrown) -> {
                    if (thrown != null
                            || !linger(turn, sends, turn.loop.ticker().nanoTime() - startNanos)) {
                        end(turn);
                    }
                },
                turn.loop);
    }

    /**
     * Returns false if there is nothing to wait for. The limit follows the batch's own latency, so that a fast cluster is not slowed
     * down by producers that do not return.
     */
    private synchronized boolean linger(Turn turn, int sends, long tookNanos) {
        boolean alone = sends <= 1 && (waiting.isEmpty() || !rotation.isDetected());
        if (alone || current != turn || turn.arrivals >= sends) {
            return false;
        }
        turn.awaited = sends;
        long limit = Math.min(
                2 * tookNanos, TimeUnit.MILLISECONDS.toNanos(rotation.isDetected() ? MAX_WAIT_MS : MAX_LINGER_MS));
        var unused = turn.loop.schedule(() -> end(turn), limit, TimeUnit.NANOSECONDS);
        return true;
    }

    private void end(Turn turn) {
        Turn next = passOn(turn);
        if (next != null && next.loop.inEventLoop()) {
            start(next);
        } else if (next != null) {
            next.loop.execute(() -> start(next));
        }
    }

    /** Returns the turn to start, if any. */
    private synchronized @Nullable Turn passOn(Turn ended) {
        if (current != ended) {
            return null;
        }
        Turn largest = null;
        for (Turn next : waiting.values()) {
            if (largest == null || next.size > largest.size || (next.size == largest.size && continues(ended, next))) {
                largest = next;
            }
        }
        if (largest != null) {
            waiting.remove(largest.partition);
        }
        current = largest;
        return largest;
    }
}
