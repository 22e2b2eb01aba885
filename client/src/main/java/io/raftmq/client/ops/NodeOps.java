package io.raftmq.client.ops;

import io.raftmq.client.Admin;
import io.raftmq.client.FailureCode;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.ScrubStatus;
import io.raftmq.client.StopCheck;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;

/** Operations on nodes. */
public final class NodeOps {
    public static final int DEFAULT_CONCURRENT_MOVES = 4;
    public static final int MAX_CONCURRENT_MOVES = 64;

    private static final long STOP_POLL_MS = 1_000;

    private NodeOps() {}

    /** Repeats the check until it finds no obstacle or the time is up. */
    public static StopCheck checkStop(Admin admin, int node, Duration wait) throws InterruptedException {
        long start = System.nanoTime();
        StopCheck check = admin.checkStop(node);
        while (!check.obstacles().isEmpty()
                && Duration.ofNanos(System.nanoTime() - start).compareTo(wait) < 0) {
            Thread.sleep(STOP_POLL_MS);
            check = admin.checkStop(node);
        }
        return check;
    }

    public static ScrubStatus startScrub(Admin admin, int node, long byteRate, boolean acceptLoss) {
        return acceptLoss ? admin.startScrubAcceptingLoss(node, byteRate) : admin.startScrub(node, byteRate);
    }

    /** Calls each node, and returns the failures by node. Only denied access ends the calls, since all nodes would deny it. */
    public static Map<Integer, RaftMqException> callEach(List<Integer> nodes, IntConsumer call) {
        Map<Integer, RaftMqException> failures = new LinkedHashMap<>();
        for (int node : nodes) {
            try {
                call.accept(node);
            } catch (RaftMqException e) {
                if (e.code() == FailureCode.FORBIDDEN || e.code() == FailureCode.UNAUTHENTICATED) {
                    throw e;
                }
                failures.put(node, e);
            }
        }
        return failures;
    }
}
