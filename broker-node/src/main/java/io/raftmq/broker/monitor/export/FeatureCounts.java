package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.ToDoubleFunction;

/**
 * Registers one feature's counts.
 *
 * @param prefix of all their names
 * @param where what all their descriptions end with
 */
record FeatureCounts<T>(MeterRegistry registry, T counters, String prefix, String where) {
    static final String LED_HERE = ", in partitions this node leads";

    void add(String name, String description, ToDoubleFunction<T> value) {
        FunctionCounter.builder(prefix + name, counters, value)
                .description(description + where)
                .register(registry);
    }
}
