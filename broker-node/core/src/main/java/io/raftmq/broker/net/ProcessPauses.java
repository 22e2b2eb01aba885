package io.raftmq.broker.net;

import io.netty.channel.EventLoop;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.api.Failures;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.Failure;
import io.raftmq.store.EventLoops;
import io.raftmq.store.threads.Periodic;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Notices that this process was paused, and tells which sends their clients have given up. Such a send must not be stored, since its
 * client may have had later ones acknowledged elsewhere.
 *
 * <p>After a pause the sockets hold old requests, and only behind them the news that their clients have left. So sends wait until the
 * event loops have read both. Whichever thread runs first after a pause notices it. Thread-safe.
 */
public final class ProcessPauses implements AutoCloseable {
    /** How long RocketMQ's clients wait for a send by default. */
    public static final Duration CLIENT_TIMEOUT = Duration.ofSeconds(3);

    /** A shorter delay is no pause, and a client that disconnects sooner has not timed out. */
    private static final long BRIEF_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long MAX_RETRANSMIT_NANOS = TimeUnit.MINUTES.toNanos(2);
    private static final int TICK_MS = 100;
    private static final int READ_TURNS = 50;
    private static final int TURN_MS = 5;

    private final LongSupplier nanos;
    private final Supplier<CompletableFuture<?>> readSockets;
    private @Nullable ScheduledExecutorService ticker;
    private volatile boolean watching;
    private volatile long tickedNanos;
    private volatile long slackNanos;
    private volatile @Nullable Pause last;
    private volatile @Nullable Pause lastLong;

    /** @param read completes with the time at which the sockets had been read */
    private record Pause(long lengthNanos, CompletableFuture<Long> read) {
        boolean delayed(long arrivedNanos) {
            return !read.isDone() || arrivedNanos - read.join() <= 0;
        }
    }

    ProcessPauses(EventLoops loops) {
        this(
                System::nanoTime,
                () -> CompletableFuture.allOf(
                        loops.all().stream().map(loop -> readSockets(loop)).toArray(CompletableFuture<?>[]::new)));
    }

    ProcessPauses(LongSupplier nanos, Supplier<CompletableFuture<?>> readSockets) {
        this.nanos = nanos;
        this.readSockets = readSockets;
    }

    private static CompletableFuture<Boolean> readSockets(EventLoop loop) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        afterTurns(loop, READ_TURNS, done);
        return done;
    }

    /** Counts turns and not time, so a busy loop gets as long as it needs. */
    private static void afterTurns(EventLoop loop, int turns, CompletableFuture<Boolean> done) {
        if (turns == 0 || loop.isShuttingDown()) {
            done.complete(true);
        } else {
            var unused = loop.schedule(() -> afterTurns(loop, turns - 1, done), TURN_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Uses a thread of its own, so that a busy event loop does not count as a pause. */
    public synchronized void start(LongSupplier overloadSlackMillis) {
        ticker = Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("node-pauses", true));
        Periodic.start(ticker, () -> tick(overloadSlackMillis.getAsLong()), 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    synchronized void tick(long slackMillis) {
        long now = nanos.getAsLong();
        if (watching && now - tickedNanos > BRIEF_NANOS) {
            resumedAfter(Duration.ofNanos(now - tickedNanos));
        }
        tickedNanos = now;
        slackNanos = TimeUnit.MILLISECONDS.toNanos(slackMillis);
        watching = ticker == null || !ticker.isShutdown();
    }

    /** Records a pause that has just ended. */
    public synchronized void resumedAfter(Duration length) {
        Pause pause = new Pause(length.toNanos(), readSockets.get().thenApply(read -> nanos.getAsLong()));
        if (length.toNanos() > CLIENT_TIMEOUT.toNanos() + slackNanos) {
            lastLong = pause;
        }
        last = pause;
    }

    private long now() {
        long now = nanos.getAsLong();
        if (watching && now - tickedNanos > BRIEF_NANOS) {
            tick(TimeUnit.NANOSECONDS.toMillis(slackNanos));
        }
        return now;
    }

    /** Whether it is not yet known which clients have left during a pause. */
    public boolean isResuming() {
        now();
        Pause pause = last;
        return pause != null && !pause.read().isDone();
    }

    /** Whether a request that was read at that time may be from before a pause. TCP resends what a frozen host has missed much later. */
    public boolean mayHaveDelayed(long arrivedNanos) {
        now();
        Pause pause = last;
        return pause != null && pause.delayed(arrivedNanos - Math.min(pause.lengthNanos(), MAX_RETRANSMIT_NANOS));
    }

    /** Whether a request that was read at that time may have waited through a pause longer than {@link #CLIENT_TIMEOUT}. */
    public boolean mayHaveTimedOut(long arrivedNanos) {
        now();
        Pause pause = lastLong;
        return pause != null && pause.delayed(arrivedNanos);
    }

    /** A client that sends and leaves at once has not given up: it only does not wait for the response. */
    public boolean isGivenUp(long arrivedNanos, boolean connected) {
        return !connected && (now() - arrivedNanos > BRIEF_NANOS || mayHaveDelayed(arrivedNanos));
    }

    /** The refusal of a send that is not stored for that reason. A client that still waits may repeat it. */
    public static Failure refusal() {
        return Failures.of(
                ErrorCode.NOT_READY, "the node was paused or cut off, or the client has stopped waiting; send again");
    }

    @Override
    public synchronized void close() {
        watching = false;
        if (ticker != null) {
            ticker.shutdownNow();
        }
    }
}
