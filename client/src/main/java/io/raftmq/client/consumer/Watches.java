package io.raftmq.client.consumer;

import io.netty.util.Timeout;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.net.ClientThreads;
import io.raftmq.client.net.Completion;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that had nothing more for one simple consumer, and its receives that wait for any of them. Each such partition is
 * watched: its leader holds a request that leases nothing, until something is on offer. So a watch may outlast the receive that began
 * it. However it ends, the partition is worth asking again.
 *
 * <p>All members of a group hear of a message and one gets it: a consumer that keeps hearing in vain begins its watches more seldom.
 * Thread-safe; nothing is sent or completed under its lock.
 */
final class Watches {
    private static final Duration LONG_POLL = Duration.ofSeconds(5);
    private static final Duration FIRST_PAUSE = Duration.ofMillis(25);
    private static final Duration MOST_PAUSE = Duration.ofMillis(200);

    /** A partition's last watch, since which it gave nothing: when it began, and how long after that the next one may. */
    private record Last(long beganNanos, long pauseNanos) {
        Last next(long nowNanos) {
            long delay = Math.max(0, beganNanos + pauseNanos - nowNanos);
            long pause = Math.max(FIRST_PAUSE.toNanos(), Math.min(MOST_PAUSE.toNanos(), 2 * pauseNanos));
            return new Last(nowNanos + delay, pause);
        }
    }

    private final LeaseCalls calls;
    private final ClientThreads threads;
    private final Semaphore room;
    private final Set<TopicPartition> watched = new HashSet<>();
    private final Map<TopicPartition, Last> inVain = new HashMap<>();
    /** One for each receive that waits, the oldest first. */
    private final Set<CompletableFuture<Void>> waiting = new LinkedHashSet<>();

    private volatile boolean open = true;

    /** @param room for watches on their way; one that finds none ends at once, so its partition is asked after each pause */
    Watches(LeaseCalls calls, ClientThreads threads, Semaphore room) {
        this.calls = calls;
        this.threads = threads;
        this.room = room;
    }

    synchronized boolean isWatched(TopicPartition partition) {
        return watched.contains(partition);
    }

    /** The partition gave messages: its next watch begins without a pause. */
    synchronized void gave(TopicPartition partition) {
        inVain.remove(partition);
    }

    /** Watches the partition, unless it is watched. */
    void begin(TopicPartition partition) {
        long now = System.nanoTime();
        Last watch;
        synchronized (this) {
            if (!watched.add(partition)) {
                return;
            }
            watch = inVain.compute(partition, (same, last) -> last == null ? new Last(now, 0) : last.next(now));
        }
        if (watch.beganNanos() == now) {
            send(partition);
        } else if (threads.after(Duration.ofNanos(watch.beganNanos() - now), () -> send(partition)) == null) {
            close();
        }
    }

    private void send(TopicPartition partition) {
        if (!room.tryAcquire()) {
            ended(partition);
            return;
        }
        Runnable end = () -> {
            room.release();
            ended(partition);
        };
        // Of a failure nothing is said here: who asks the partition next is told what is wrong.
        Completion.then(calls.watch(partition, LONG_POLL, this::isOpen), answer -> end.run(), failure -> end.run());
    }

    private void ended(TopicPartition partition) {
        synchronized (this) {
            watched.remove(partition);
        }
        wakeOne();
    }

    /** Completes when one of the partitions may not be watched any more, the time is over, or this is closed. */
    CompletableFuture<Void> await(List<TopicPartition> partitions, Duration longest) {
        CompletableFuture<Void> woken = new CompletableFuture<>();
        synchronized (this) {
            if (!open || !watched.containsAll(partitions)) {
                return CompletableFuture.completedFuture(null);
            }
            waiting.add(woken);
        }
        Timeout timeout = threads.afterOrAtClose(longest, () -> woken.complete(null));
        if (timeout == null) {
            close();
            return woken;
        }
        return woken.thenRun(() -> {
            timeout.cancel();
            synchronized (this) {
                waiting.remove(woken);
            }
        });
    }

    /** Wakes the receive that has waited longest, if there is one: for one message not all of them are to ask. */
    void wakeOne() {
        CompletableFuture<Void> next = takeOldest();
        while (next != null && !next.complete(null)) {
            next = takeOldest(); // its time was just over
        }
    }

    private synchronized @Nullable CompletableFuture<Void> takeOldest() {
        CompletableFuture<Void> oldest = waiting.stream().findFirst().orElse(null);
        waiting.remove(oldest);
        return oldest;
    }

    boolean isOpen() {
        return open;
    }

    /** Wakes all. What the leaders hold runs out by itself. */
    void close() {
        List<CompletableFuture<Void>> all;
        synchronized (this) {
            open = false;
            all = List.copyOf(waiting);
            waiting.clear();
        }
        all.forEach(woken -> woken.complete(null));
    }
}
