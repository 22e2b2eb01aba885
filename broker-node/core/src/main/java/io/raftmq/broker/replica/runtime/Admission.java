package io.raftmq.broker.replica.runtime;

import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Bounds the requests that one partition holds unanswered, by count and by bytes. Thread-safe. */
final class Admission {
    private final int maxRequests;
    private final long maxBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();

    Admission(int maxRequests, long maxBytes) {
        this.maxRequests = maxRequests;
        this.maxBytes = maxBytes;
    }

    /** Counts a request in if both bounds allow it; one alone is always let in. */
    boolean admit(int size, int parkedPolls) {
        int count = requests.incrementAndGet();
        long total = bytes.addAndGet(size);
        if (count == 1 || (count - parkedPolls <= maxRequests && total <= maxBytes)) {
            return true;
        }
        release(size);
        return false;
    }

    void release(int size) {
        requests.decrementAndGet();
        bytes.addAndGet(-size);
    }

    void measure(LimitUsage usage, int parkedPolls, Supplier<String> partition) {
        usage.add(Limit.PARTITION_REQUESTS, Math.max(0, requests.get() - parkedPolls), maxRequests, partition);
        usage.add(Limit.PARTITION_BYTES, bytes.get(), maxBytes, partition);
    }

    long bytes() {
        return bytes.get();
    }

    int requests() {
        return requests.get();
    }
}
