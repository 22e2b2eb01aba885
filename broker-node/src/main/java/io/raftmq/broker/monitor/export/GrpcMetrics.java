package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.gateway.grpc.session.GrpcCounters;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The metrics of the gateway for RocketMQ's gRPC clients. They are 0 on a node without one. */
final class GrpcMetrics {
    private static final String PREFIX = "raftmq.grpc.";

    private GrpcMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        Gauge.builder(PREFIX + "connections", node, read(GrpcCounters::connections))
                .description("Open connections of gRPC clients")
                .register(registry);
        FeatureCounts<NodeView> counts = new FeatureCounts<>(registry, node, PREFIX, "");
        counts.add("requests", "Calls received from gRPC clients", read(GrpcCounters::requests));
        counts.add(
                "refused",
                "Calls of gRPC clients that failed as a whole, including lookups of missing topics",
                read(GrpcCounters::refused));
    }

    private static ToDoubleFunction<NodeView> read(Function<GrpcCounters, Number> counter) {
        return node -> node.grpc()
                .get()
                .map(gateway -> counter.apply(gateway.counters()).doubleValue())
                .orElse(0.0);
    }
}
