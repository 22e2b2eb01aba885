package io.raftmq.broker.replica.runtime;

import io.netty.util.concurrent.EventExecutor;
import io.raftmq.store.EventLoops;
import io.raftmq.store.threads.IdlePools;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Where partitions live: each on one of the node's event loops. What must wait for the disk waits beside them. */
public final class PartitionLoops implements AutoCloseable {
    private static final int BESIDE = 2;
    private static final int MAX_BESIDE = 8;
    private static final long STOP_SECONDS = 5;

    private final EventLoops loops;
    private final LoopPlacement<EventExecutor> placement;
    /** Takes one task of each partition at most, which does nothing else meanwhile. */
    private final ThreadPoolExecutor waiting;
    /** Apart from these: a node whose disk is full must be able to hand its partitions over. */
    private final ThreadPoolExecutor handovers = few("partition-handover", BESIDE);

    /**
     * Its threads are there from the beginning: a partition whose state could not be written or loaded for want of a thread would
     * stand still for ever.
     *
     * @param loops shared with the node's sockets; they stay the caller's
     */
    public PartitionLoops(EventLoops loops) {
        this.loops = loops;
        this.placement = new LoopPlacement<>(loops.all());
        waiting = few(
                "partition-waits",
                Math.max(BESIDE, Math.min(MAX_BESIDE, loops.all().size())));
        waiting.allowCoreThreadTimeOut(false);
        waiting.prestartAllCoreThreads();
    }

    private static ThreadPoolExecutor few(String name, int count) {
        return IdlePools.create(name, count, STOP_SECONDS);
    }

    LoopPlacement<EventExecutor> placement() {
        return placement;
    }

    /** For what a loop must not do itself, since it may take long. */
    Executor beside() {
        return waiting;
    }

    /** For asking a successor, which waits for the group's lock. */
    Executor handovers() {
        return handovers;
    }

    /** Lets what waits run out, for a while; what was handed to the loops is done then. */
    @Override
    public void close() {
        handovers.shutdown();
        waiting.shutdown();
        try {
            waiting.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        waiting.shutdownNow();
        loops.settle();
    }
}
