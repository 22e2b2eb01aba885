package io.raftmq.broker.gateway.grpc.codec;

import io.raftmq.broker.gateway.grpc.proto.Duration;
import io.raftmq.broker.gateway.grpc.proto.Timestamp;

/** Protobuf's times and durations in milliseconds. A client's values are limited so that arithmetic on them cannot overflow. */
public final class ProtoTimes {
    private static final long MAX_SECONDS = 253_402_300_799L;
    private static final int NANOS_PER_MS = 1_000_000;

    private ProtoTimes() {}

    public static long millis(Timestamp time) {
        return millis(time.getSeconds(), time.getNanos());
    }

    public static long millis(Duration duration) {
        return millis(duration.getSeconds(), duration.getNanos());
    }

    private static long millis(long seconds, int nanos) {
        return Math.max(-MAX_SECONDS, Math.min(MAX_SECONDS, seconds)) * 1_000 + nanos / NANOS_PER_MS;
    }

    /** Clients throw on a timestamp outside the years 1 to 9999, so it is limited to them. */
    public static Timestamp timestamp(long epochMs) {
        long ms = Math.max(0, Math.min(MAX_SECONDS * 1_000, epochMs));
        return Timestamp.newBuilder()
                .setSeconds(ms / 1_000)
                .setNanos((int) (ms % 1_000) * NANOS_PER_MS)
                .build();
    }

    public static Duration duration(long ms) {
        return Duration.newBuilder()
                .setSeconds(ms / 1_000)
                .setNanos((int) (ms % 1_000) * NANOS_PER_MS)
                .build();
    }
}
