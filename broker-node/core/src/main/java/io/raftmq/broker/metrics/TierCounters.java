package io.raftmq.broker.metrics;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What tiered storage has done on this node since its start. */
public final class TierCounters {
    public final LongAdder uploadedChunks = new LongAdder();
    public final LongAdder uploadedBytes = new LongAdder();
    public final LongAdder uploadFailures = new LongAdder();
    public final LongAdder storeFailures = new LongAdder();
    public final LongAdder readRequests = new LongAdder();
    public final LongAdder readBytes = new LongAdder();
    public final LongAdder readFailures = new LongAdder();
    public final LongAdder cacheHits = new LongAdder();
    public final LongAdder cacheMisses = new LongAdder();
    public final LongAdder deletedObjects = new LongAdder();
    public final LongAdder damagedObjects = new LongAdder();
    public final DamagedObjects damaged = new DamagedObjects(System::nanoTime);
    public final AtomicLong cacheBytes = new AtomicLong();
}
