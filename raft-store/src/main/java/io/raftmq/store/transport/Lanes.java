package io.raftmq.store.transport;

import io.raftmq.store.threads.IdlePools;
import io.raftmq.store.transport.liveness.ElectionDirector;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that carry requests into JRaft, named {@code raft-PORT-LANE-N}. Lanes are apart so that what blocks for
 * long (a snapshot's download) or a disk (a vote's sync) never holds up the rest. Their queues are bounded by what peers
 * may leave unanswered. Idle threads end after 10 s.
 */
final class Lanes implements AutoCloseable {
    private static final long KEEP_ALIVE_SECONDS = 10;

    /** Heartbeats and read barriers, which wait for nothing. */
    final ThreadPoolExecutor urgent;
    /**
     * Votes, and calls to stand for election. Each syncs, and many groups' syncs are shared if they run together. Where the disk is
     * full they wait for the group's log, and must keep no heartbeat waiting.
     */
    final ThreadPoolExecutor votes;
    /** Entries, one strand a group. */
    final ThreadPoolExecutor entries;
    /** Reads of a snapshot's bytes for a peer. */
    final ThreadPoolExecutor files;
    /** Installing a snapshot: blocks until all of it has come. */
    final ThreadPoolExecutor snapshots;
    /** Standing for election and stepping down: waits for a group's lock and log. */
    final ThreadPoolExecutor elections;
    /** Whatever a caller's own executor refused; name resolution; a node's reaction to a peer's health. */
    final ThreadPoolExecutor common;

    Lanes(int port) {
        urgent = lane(port, "urgent", 16);
        votes = lane(port, "votes", 4 * ElectionDirector.WORKERS);
        entries = lane(port, "entries", 8);
        files = lane(port, "files", 4);
        snapshots = lane(port, "snapshots", 64);
        elections = lane(port, "elections", ElectionDirector.WORKERS);
        common = lane(port, "common", 4);
    }

    private static ThreadPoolExecutor lane(int port, String name, int threads) {
        return IdlePools.create("raft-" + port + "-" + name, threads, KEEP_ALIVE_SECONDS);
    }

    /** Lets what is queued run out, 1 s at most, then interrupts. */
    @Override
    public void close() {
        ThreadPoolExecutor[] all = {urgent, votes, entries, files, snapshots, elections, common};
        for (ThreadPoolExecutor lane : all) {
            lane.shutdown();
        }
        try {
            long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
            for (ThreadPoolExecutor lane : all) {
                if (!lane.awaitTermination(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                    lane.shutdownNow();
                }
            }
        } catch (InterruptedException e) {
            for (ThreadPoolExecutor lane : all) {
                lane.shutdownNow();
            }
            Thread.currentThread().interrupt();
        }
    }
}
