package io.raftmq.broker.metrics;

import io.raftmq.meta.limit.LimitUsage;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** The parts of a node that have limits. Thread-safe. */
public final class LimitSources {
    private final List<Consumer<LimitUsage>> sources = new CopyOnWriteArrayList<>();

    /** The source is called on the statistics thread for each report, and must not block. */
    public void add(Consumer<LimitUsage> source) {
        sources.add(source);
    }

    public void measure(LimitUsage usage) {
        sources.forEach(source -> source.accept(usage));
    }
}
