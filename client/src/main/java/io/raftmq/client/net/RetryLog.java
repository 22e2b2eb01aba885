package io.raftmq.client.net;

import io.raftmq.client.FailureCode;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/** Logs failures that no caller is told of: the first at once, then at most one line every 30 s. Thread-safe. */
public final class RetryLog {
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    private final Consumer<String> out;
    private final LongSupplier monotonicNanos;
    private long nextNanos;
    private long suppressed;

    public RetryLog(Logger log) {
        this(log::warn, System::nanoTime);
    }

    RetryLog(Consumer<String> out, LongSupplier monotonicNanos) {
        this.out = out;
        this.monotonicNanos = monotonicNanos;
        nextNanos = monotonicNanos.getAsLong();
    }

    /** @param what what failed, and what the client does about it */
    public synchronized void failed(String what, RequestException failure) {
        if (failure.code() == FailureCode.CLOSED) {
            return;
        }
        long now = monotonicNanos.getAsLong();
        if (now - nextNanos < 0) {
            suppressed++;
            return;
        }
        out.accept(what + ": " + failure.summary()
                + (suppressed == 0 ? "" : " (" + suppressed + " more failures since the last report)"));
        suppressed = 0;
        nextNanos = now + INTERVAL_NANOS;
    }
}
