package io.raftmq.broker.cluster;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Whether this node's metadata is recent enough to delete by. After a start, and while the node is cut off or lags, a retention or
 * policy may have changed without its knowledge. Read barriers write nothing, so they also work on full disks. Thread-safe.
 */
public final class MetadataFreshness {
    public static final long TICK_MS = 250;

    private static final Logger LOG = LoggerFactory.getLogger(MetadataFreshness.class);
    private static final long RENEW_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(6);
    private static final long WARN_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final Supplier<CompletableFuture<Void>> catchUp;
    private final LongSupplier nanos;

    /** The image has everything that was committed before this time. */
    private volatile long confirmedNanos;

    private volatile boolean warned;
    private CompletableFuture<Void> request = CompletableFuture.completedFuture(null);

    public MetadataFreshness(Supplier<CompletableFuture<Void>> catchUp, LongSupplier nanos) {
        this.catchUp = catchUp;
        this.nanos = nanos;
        confirmedNanos = nanos.getAsLong() - VALID_NANOS;
    }

    /** Applies to images that are read after this call. */
    public boolean isFresh() {
        return nanos.getAsLong() - confirmedNanos < VALID_NANOS;
    }

    /** To be called every {@link #TICK_MS}, by one thread. */
    public void tick() {
        long now = nanos.getAsLong();
        if (request.isDone() && now - confirmedNanos >= RENEW_NANOS) {
            request = catchUp.get().whenComplete((done, failure) -> {
                if (failure == null) {
                    confirmedNanos = now;
                    warned = false;
                } else if (!warned && now - confirmedNanos > WARN_NANOS) {
                    warned = true;
                    LOG.warn(
                            "retention and deletion for disk space are paused until this node's metadata has caught up: {}",
                            failure.getMessage());
                }
            });
        }
    }
}
