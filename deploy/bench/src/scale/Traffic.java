package scale;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/** Keeps partitions busy with rounds of one write to each, and times the rounds. */
final class Traffic implements AutoCloseable {
    private static final long PAUSE_MILLIS = 50;

    private final AtomicLong longestNanos = new AtomicLong();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    /** When the last complete round began. */
    private volatile long completeNanos = System.nanoTime();

    private volatile boolean closing;

    Traffic(Partitions partitions) {
        new Thread(() -> run(partitions), "traffic").start();
    }

    private void run(Partitions partitions) {
        try {
            while (!closing) {
                long began = System.nanoTime();
                partitions.write();
                longestNanos.accumulateAndGet(System.nanoTime() - began, Math::max);
                completeNanos = began;
                Thread.sleep(PAUSE_MILLIS);
            }
            ended.complete(null);
        } catch (InterruptedException | RuntimeException e) {
            ended.completeExceptionally(e);
        }
    }

    /** Waits for a whole new round, and returns the seconds of the longest one since the last call. */
    double takeLongest() throws InterruptedException {
        long now = System.nanoTime();
        while (completeNanos - now < 0) {
            ended.getNow(null); // throws if a write has failed
            Thread.sleep(10);
        }
        return longestNanos.getAndSet(0) / 1e9;
    }

    @Override
    public void close() {
        closing = true;
        ended.join();
    }
}
