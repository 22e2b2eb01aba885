package io.raftmq.broker.admin;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.client.wire.Build;

/** Which build this node runs. */
final class BuildMetrics {
    private BuildMetrics() {}

    static void register(MeterRegistry registry) {
        Gauge.builder("raftmq.build.info", () -> 1)
                .description("Always 1; the labels name the version and the commit that this node was built from")
                .tag("version", Build.CURRENT.version())
                .tag("commit", Build.CURRENT.commit())
                .register(registry);
    }
}
