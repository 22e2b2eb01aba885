package io.raftmq.store.transport.liveness;

import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * Lengthens the timeouts of failure detection and elections on a node with many replicas. Such a node has longer GC pauses and
 * queues, and a false suspicion costs it an election for each group, whose load causes the next suspicion. Its failover takes
 * seconds anyway. The slack for {@linkplain Overload overload} is added to that.
 *
 * @param replicas how many replicas run on the node
 * @param slackNanos the current slack
 */
public record TimeoutScale(IntSupplier replicas, LongSupplier slackNanos) {
    /** Leaves all timeouts as they are. */
    static final TimeoutScale NONE = new TimeoutScale(() -> 0, () -> 0);

    private static final int UNSCALED_REPLICAS = 500;
    /** Keeps a peer's permitted silence below the 5 s after which its connection is closed. */
    private static final int MAX_FACTOR = 10;

    public long ofNanos(long timeout) {
        return forReplicas(timeout) + slackNanos.getAsLong();
    }

    public long ofMillis(long timeout) {
        return forReplicas(timeout) + slackMillis();
    }

    public long slackMillis() {
        return TimeUnit.NANOSECONDS.toMillis(slackNanos.getAsLong());
    }

    boolean hasManyReplicas() {
        return replicas.getAsInt() > UNSCALED_REPLICAS;
    }

    /** Returns {@code timeout}, in any unit, for the current number of replicas and without slack. */
    long forReplicas(long timeout) {
        int counted = Math.max(UNSCALED_REPLICAS, Math.min(replicas.getAsInt(), MAX_FACTOR * UNSCALED_REPLICAS));
        return timeout * counted / UNSCALED_REPLICAS;
    }
}
