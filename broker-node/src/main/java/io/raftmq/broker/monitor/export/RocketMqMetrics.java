package io.raftmq.broker.monitor.export;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** The metrics of the gateway for RocketMQ clients. They are 0 on a node without one. */
final class RocketMqMetrics {
    private static final String PREFIX = "raftmq.rocketmq.";

    private RocketMqMetrics() {}

    static void register(MeterRegistry registry, NodeView node) {
        Gauge.builder(PREFIX + "connections", node, read(GatewayCounters::connections))
                .description("Open connections of RocketMQ clients")
                .register(registry);
        FeatureCounts<NodeView> counts = new FeatureCounts<>(registry, node, PREFIX, "");
        counts.add("requests", "Requests received from RocketMQ clients", read(GatewayCounters::requests));
        counts.add(
                "refused",
                "Requests of RocketMQ clients that failed, including lookups of missing topics",
                read(GatewayCounters::refused));
        counts.add(
                "malformed",
                "Connections of RocketMQ clients closed because of a protocol error",
                read(GatewayCounters::malformed));
        counts.add(
                "omitted.properties",
                "Message properties not delivered because RocketMQ's format cannot carry them",
                read(GatewayCounters::omittedProperties));
        counts.add(
                "subscription.conflicts",
                "Times that the members of a RocketMQ group began to differ in their subscriptions; every node counts each",
                read(GatewayCounters::subscriptionConflicts));
        counts.add(
                "conflict.skipped.messages",
                "Always 0 from 0.3.0: a RocketMQ group skips no message that one of its members subscribes to",
                read(GatewayCounters::conflictSkipped));
    }

    private static ToDoubleFunction<NodeView> read(Function<GatewayCounters, Number> counter) {
        return node -> node.rocketMq()
                .get()
                .map(gateway -> counter.apply(gateway.counters()).doubleValue())
                .orElse(0.0);
    }
}
