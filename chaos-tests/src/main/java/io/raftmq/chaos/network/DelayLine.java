package io.raftmq.chaos.network;

import java.io.IOException;
import java.io.OutputStream;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/** Adds latency to one direction of a connection. Many writes are in flight at once, so the latency does not limit the throughput. */
final class DelayLine {
    private static final int MAX_IN_FLIGHT = 1_024;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Segment(byte[] bytes, long dueNanos) {}

    private final BlockingQueue<Segment> inFlight = new ArrayBlockingQueue<>(MAX_IN_FLIGHT);
    private final Thread writer;
    private volatile boolean broken;

    DelayLine(OutputStream out) {
        writer = Threads.start(Thread.currentThread().getName() + "-delay", () -> deliver(out));
    }

    /** Returns false once the receiver has closed the connection. The bytes must not be empty. */
    boolean write(byte[] bytes, long latencyNanos) throws InterruptedException {
        inFlight.put(new Segment(bytes, System.nanoTime() + latencyNanos));
        return !broken;
    }

    /** Waits until everything in flight is delivered. */
    void finish() throws InterruptedException {
        inFlight.put(new Segment(new byte[0], 0));
        writer.join();
    }

    private void deliver(OutputStream out) {
        try {
            for (Segment next = inFlight.take(); next.bytes().length > 0; next = inFlight.take()) {
                TimeUnit.NANOSECONDS.sleep(next.dueNanos() - System.nanoTime());
                try {
                    out.write(next.bytes());
                } catch (IOException closed) {
                    broken = true; // keep taking, since the sender may be waiting for room
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
