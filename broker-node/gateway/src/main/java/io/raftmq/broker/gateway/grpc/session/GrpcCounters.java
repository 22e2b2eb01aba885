package io.raftmq.broker.gateway.grpc.session;

import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;

/** What the gRPC gateway counts for the metrics. */
public record GrpcCounters(AtomicInteger connections, LongAdder requests, LongAdder refused) {
    public GrpcCounters() {
        this(new AtomicInteger(), new LongAdder(), new LongAdder());
    }
}
