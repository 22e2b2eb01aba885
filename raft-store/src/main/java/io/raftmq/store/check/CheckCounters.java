package io.raftmq.store.check;

import java.util.concurrent.atomic.LongAdder;

/** What a node's state checks have found since its store was opened. */
public final class CheckCounters {
    final LongAdder checks = new LongAdder();
    final LongAdder mismatches = new LongAdder();
    final LongAdder incomplete = new LongAdder();
    final LongAdder hashedBytes = new LongAdder();

    CheckCounters() {}

    /** Checks in which the hash of a replica on this node was compared with at least one other. */
    public long checks() {
        return checks.sum();
    }

    /** Of these, the checks in which the hashes differed, whichever replica was wrong. */
    public long mismatches() {
        return mismatches.sum();
    }

    /** Checks led by this node in which some voter delivered no hash. */
    public long incomplete() {
        return incomplete.sum();
    }

    public long hashedBytes() {
        return hashedBytes.sum();
    }
}
