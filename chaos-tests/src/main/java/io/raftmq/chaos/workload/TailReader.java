package io.raftmq.chaos.workload;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.history.Stamp;
import io.raftmq.client.MessageView;
import io.raftmq.client.RaftMqClient;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.function.LongSupplier;

/** Reads all partitions of a topic as they grow, across whatever happens to their leaders, and writes down what it saw. */
public final class TailReader implements AutoCloseable {
    private static final Duration ARRIVES = Duration.ofSeconds(60);

    private final Tail tail;
    private final FutureTask<?> reading;
    private volatile boolean running = true;

    /** Begins at once, at the first offsets. */
    public TailReader(RaftMqClient client, String topic, History history, int reader) {
        tail = new Tail(client, topic);
        reading = new FutureTask<>(
                () -> {
                    while (running) {
                        tail.readOn(history, reader);
                    }
                },
                true);
        Thread thread = new Thread(reading, "tail-reader-" + reader);
        thread.setDaemon(true);
        thread.start();
    }

    /** The stamp that every message of a workload carries. */
    static Stamp stampOf(MessageView message) {
        return Stamp.parse(message.properties().getOrDefault(Stamp.PROPERTY, "none"));
    }

    /** Ends reading once everything that is there was read, and throws what kept it from that. */
    @Override
    public void close() {
        try {
            LongSupplier left = tail.leftOfCurrent();
            Deadline.await(
                    ARRIVES,
                    () -> reading.isDone() || left.getAsLong() == 0,
                    () -> "the tail reader has read everything except " + left.getAsLong());
        } finally {
            running = false;
            awaitEnd();
            tail.close();
        }
    }

    private void awaitEnd() {
        try {
            reading.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        } catch (ExecutionException e) {
            throw new IllegalStateException("the tail reader failed: " + e.getCause(), e);
        }
    }
}
