package io.raftmq.broker.gateway.common;

import io.raftmq.client.wire.proto.TransactionTerms;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** When RocketMQ's producers are asked about an undecided transaction: at a fixed interval, for four hours. */
public final class CheckTerms {
    private static final long CHECK_FOR_MS = Duration.ofHours(4).toMillis();
    private static final long MIN_FIRST_CHECK_MS = 100;
    private static final long MAX_FIRST_CHECK_MS = Duration.ofHours(20).toMillis();

    private CheckTerms() {}

    /** The time that a message's properties ask for. As in RocketMQ, a value that is negative or not a number means the default. */
    public static long firstCheckMs(Map<String, String> properties, Duration byDefault) {
        long seconds = RocketMqProperty.number(properties.get(RocketMqProperty.FIRST_CHECK.key()));
        return seconds < 0 ? byDefault.toMillis() : TimeUnit.SECONDS.toMillis(seconds);
    }

    public static TransactionTerms of(String producerGroup, long firstCheckMs, Duration interval) {
        long first = Math.max(MIN_FIRST_CHECK_MS, Math.min(MAX_FIRST_CHECK_MS, firstCheckMs));
        return TransactionTerms.newBuilder()
                .setProducerGroup(producerGroup)
                .setFirstCheckMs(first)
                .setCheckIntervalMs(interval.toMillis())
                .setMaxCheckIntervalMs(interval.toMillis())
                .setTimeoutMs(first + CHECK_FOR_MS)
                .build();
    }
}
