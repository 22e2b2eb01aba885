package io.raftmq.store.transport;

import com.alipay.sofa.jraft.rpc.RpcUtils;
import io.raftmq.store.threads.IdlePools;
import java.util.concurrent.ThreadPoolExecutor;

/**
 * JRaft sends heartbeats and tries again to replicate from a pool that refuses what finds none of its hundred threads free.
 * What was refused is never tried again: a replicator stands still until its leader changes. With hundreds of groups that are
 * due together, as after a node's end or a pause, that happens. So what the pool refuses waits its turn here. There is no
 * setting for it, so the pool is reached by reflection.
 */
final class Overflow {
    private static final int THREADS = 4;
    private static final long IDLE_SECONDS = 10;

    private Overflow() {}

    /** To be called before JRaft is used. The queue holds a step or two for each replicator at most. */
    static void taken() {
        ThreadPoolExecutor waiting = IdlePools.create("raft-overflow", THREADS, IDLE_SECONDS);
        try {
            ThreadPoolExecutor pool = (ThreadPoolExecutor)
                    JraftPatches.field(RpcUtils.class, "RPC_CLOSURE_EXECUTOR").get(null);
            pool.setRejectedExecutionHandler((refused, from) -> waiting.execute(refused));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
