package io.raftmq.store.transport.liveness;

import io.raftmq.store.transport.net.NodeAddress;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The time in which only the preferred leader of a new group stands for election. It grows with each replica that this node starts
 * afterwards: the leader's node has about as many to start, and comes to those it is to lead last.
 *
 * @param sinceNanos when this node's replica started
 * @param startedSince how many others have started here since
 */
record HeadStart(NodeAddress leader, long sinceNanos, LongSupplier startedSince) {
    private static final long LEAST_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long NANOS_A_REPLICA = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long MOST_NANOS = TimeUnit.SECONDS.toNanos(30);

    boolean lasts(long nowNanos) {
        return nowNanos - sinceNanos < Math.min(MOST_NANOS, LEAST_NANOS + NANOS_A_REPLICA * startedSince.getAsLong());
    }
}
