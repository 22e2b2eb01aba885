package io.raftmq.broker.gateway.remoting.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/**
 * What the gateway counts for the metrics.
 *
 * @param malformed connections closed because of an unreadable frame
 * @param omittedProperties properties of native messages that RocketMQ's format cannot carry
 * @param subscriptionConflicts times that the members of a group began to differ in their subscriptions to a topic
 */
public record GatewayCounters(
        AtomicInteger connections,
        LongAdder requests,
        LongAdder refused,
        LongAdder malformed,
        LongAdder omittedProperties,
        LongAdder subscriptionConflicts) {
    public GatewayCounters() {
        this(new AtomicInteger(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder(), new LongAdder());
    }
}
