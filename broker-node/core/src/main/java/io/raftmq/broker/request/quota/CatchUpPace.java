package io.raftmq.broker.request.quota;

import io.raftmq.store.Durations;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.function.LongSupplier;

/**
 * How fast readers of old messages go while others send. At full speed they would make each send wait for a core or the disk, so
 * they pause between responses. The pace rises until sends slow down ({@link SendSlowdown}), or until the CPU usage reaches a limit
 * if one is set. It is the node's, and the readers share it: senders feel the sum, whether it is one reader's or a hundred's.
 * Nobody is held back when nobody sends, and nobody for longer than a quarter of the time in which as many messages come to
 * the partition: who is not faster than they would never catch up. Thread-safe.
 */
public final class CatchUpPace {
    /** With 100 nobody is held back. */
    public static final int OFF = 100;

    /** Instead of a CPU limit, the latency of sends sets the pace. */
    public static final int BY_LATENCY = 0;

    private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SENDING_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    /** After so long without a reader of old messages the pace begins anew, at the slowest; the first is not held back. */
    private static final long FORGET_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** Less is not worth the timer. */
    private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    /** Who waits for longer could take the node for dead. */
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** Bytes a second, for all readers of the node together. */
    private static final double SLOWEST = 8 << 20;
    /** Bytes a second, for each reader in each partition: who may have so much is not held back. */
    private static final double FASTEST = 128 << 20;
    /** By how much the pace changes at each look for each percent that the processors are off the mark, in percent. */
    private static final double GAIN = 1.5;

    private volatile double busyEnough;
    private final DoubleSupplier processorLoad;
    private final LongSupplier monotonicNanos;
    private final AtomicLong lookedNanos;
    private final HeldReaders held = new HeldReaders();
    private final SendSlowdown slowdown;
    private long sampledNanos;
    private volatile long readNanos;
    private volatile long sentNanos;
    private volatile double bytesPerSecond = SLOWEST;

    /**
     * @param maxPercent how busy readers of old messages may make the processors, or {@link #OFF} or {@link #BY_LATENCY}
     * @param processorLoad see {@link ProcessorLoad}
     */
    public CatchUpPace(int maxPercent, DoubleSupplier processorLoad, Durations sends, LongSupplier monotonicNanos) {
        this.busyEnough = maxPercent / 100.0;
        this.slowdown = new SendSlowdown(sends);
        this.processorLoad = processorLoad;
        this.monotonicNanos = monotonicNanos;
        long now = monotonicNanos.getAsLong();
        this.lookedNanos = new AtomicLong(now - FORGET_NANOS - 1);
        this.sampledNanos = now;
        this.readNanos = now - FORGET_NANOS;
        this.sentNanos = now - SENDING_NANOS;
    }

    /** Changes the limit given to the constructor. */
    public void limit(int maxPercent) {
        busyEnough = maxPercent / 100.0;
    }

    /** Somebody sends. */
    public void sendCame() {
        long now = monotonicNanos.getAsLong();
        if (now - sentNanos > SENDING_NANOS / 10) {
            sentNanos = now;
            sampleIfAlone(now);
        }
    }

    private synchronized void sampleIfAlone(long now) {
        if (now - sampledNanos >= LOOK_NANOS && now - readNanos > SENDING_NANOS && held.count(now) == 0) {
            sampledNanos = now;
            slowdown.sampleAlone();
        }
    }

    /**
     * How long a reader's next old messages are held back, nanoseconds.
     *
     * @param arrivingPerSecond messages that come to the partition meanwhile
     */
    public long pauseNanos(int messages, long bytes, double arrivingPerSecond) {
        long now = monotonicNanos.getAsLong();
        readNanos = now;
        if (busyEnough >= 1 || now - sentNanos >= SENDING_NANOS) {
            return 0;
        }
        int readers = held.count(now) + 1;
        long looked = lookedNanos.get();
        if (now - looked >= LOOK_NANOS && lookedNanos.compareAndSet(looked, now)) {
            double factor = nextFactor();
            if (now - looked > FORGET_NANOS) {
                bytesPerSecond = SLOWEST;
                return 0;
            }
            bytesPerSecond = Math.max(SLOWEST, Math.min(FASTEST * readers, bytesPerSecond * factor));
        }
        double share = bytesPerSecond / readers;
        if (share >= FASTEST) {
            return 0;
        }
        double seconds = Math.min(bytes / share, messages / (4 * arrivingPerSecond));
        long pause = (long) Math.min(LONGEST_PAUSE_NANOS, seconds * 1e9);
        return pause < SHORTEST_PAUSE_NANOS ? 0 : pause;
    }

    /** A reader pauses for so long from now on, nanoseconds; until then the others' shares are smaller. */
    public void pauses(long nanos) {
        if (nanos > 0) {
            held.add(monotonicNanos.getAsLong(), nanos);
        }
    }

    private double nextFactor() {
        if (busyEnough > BY_LATENCY) {
            return Math.exp(GAIN * (busyEnough - processorLoad.getAsDouble()));
        }
        synchronized (this) {
            return slowdown.sampleBesideReaders(bytesPerSecond <= SLOWEST);
        }
    }
}
