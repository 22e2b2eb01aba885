package io.raftmq.store.transport;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.raftmq.store.transport.frame.MessageType;
import java.util.concurrent.atomic.LongAdder;

/** Counts the entries and heartbeats that this node receives from leaders. */
public final class AppendCounters {
    private final LongAdder entries = new LongAdder();
    private final LongAdder heartbeats = new LongAdder();

    void count(AppendEntriesRequest request) {
        if (MessageType.isHeartbeat(request)) {
            heartbeats.increment();
        } else {
            entries.add(request.getEntriesCount());
        }
    }

    /** One request counts once, however many groups it covers. */
    void countCommitBatch() {
        heartbeats.increment();
    }

    /** Includes entries that were sent again. */
    public long entries() {
        return entries.sum();
    }

    /** Includes commit notifications. */
    public long heartbeats() {
        return heartbeats.sum();
    }
}
