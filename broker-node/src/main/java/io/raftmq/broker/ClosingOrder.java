package io.raftmq.broker;

import java.util.ArrayDeque;
import java.util.Deque;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What was opened, to be closed in reverse order, each whatever the others do. Thread-safe. */
final class ClosingOrder implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(ClosingOrder.class);

    private final Deque<Step> opened = new ArrayDeque<>();
    private volatile boolean aborted;

    /** How one thing is closed. */
    @FunctionalInterface
    interface Closer<T> {
        void close(T thing) throws Exception;
    }

    private record Step(String name, AutoCloseable closer) {}

    <T extends AutoCloseable> T add(T thing) {
        return add(thing, AutoCloseable::close);
    }

    synchronized <T> T add(T thing, Closer<T> closer) {
        opened.push(new Step(thing.getClass().getSimpleName(), () -> closer.close(thing)));
        return thing;
    }

    /** Adds a step that releases no resource, and that {@link #abort} skips. */
    <T> void addGraceful(T thing, Closer<T> closer) {
        add(thing, same -> {
            if (!aborted) {
                closer.close(same);
            }
        });
    }

    void abort() {
        aborted = true;
        close();
    }

    @Override
    public synchronized void close() {
        while (!opened.isEmpty()) {
            Step step = opened.pop();
            try {
                step.closer().close();
            } catch (Exception e) {
                LOG.error("{} did not close cleanly", step.name(), e);
            }
        }
    }
}
