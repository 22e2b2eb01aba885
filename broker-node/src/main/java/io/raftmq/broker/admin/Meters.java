package io.raftmq.broker.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.DoubleSupplier;

/**
 * Registers counters and gauges without labels. Micrometer drops a meter's value when its owner is garbage collected, so the
 * registry is the owner.
 *
 * @param prefix of all their names
 * @param where what all their descriptions end with
 */
record Meters(MeterRegistry registry, String prefix, String where) {
    static final String LED_HERE = ", in partitions this node leads";

    Meters within(String feature, String ending) {
        return new Meters(registry, prefix + feature, ending);
    }

    void count(String name, String description, DoubleSupplier value) {
        FunctionCounter.builder(prefix + name, registry, owner -> value.getAsDouble())
                .description(description + where)
                .register(registry);
    }

    void gauge(String name, String description, DoubleSupplier value) {
        Gauge.builder(prefix + name, registry, owner -> value.getAsDouble())
                .description(description + where)
                .register(registry);
    }
}
