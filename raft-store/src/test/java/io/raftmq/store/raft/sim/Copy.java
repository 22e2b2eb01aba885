package io.raftmq.store.raft.sim;

import io.raftmq.store.PeerAddress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** What the test knows of a group's data on one node, from its first start until it is erased. */
final class Copy {
    volatile Set<PeerAddress> initialVoters;
    /** The entries that were corrupted on this disk. */
    final Set<Long> corrupt = ConcurrentHashMap.newKeySet();

    /** Its state holds entries that the group has forgotten. */
    volatile boolean diverged;

    /** Its last run. */
    volatile @Nullable Replica replica;

    Copy(Set<PeerAddress> initialVoters) {
        this.initialVoters = initialVoters;
    }

    @Nullable
    Replica running() {
        Replica last = replica;
        return last != null && last.runs() ? last : null;
    }

    boolean isQuarantined() {
        Replica running = running();
        return running != null && running.quarantine != null;
    }

    /** Whether a majority may depend on it. */
    boolean isLive() {
        return running() != null && !diverged && !isQuarantined();
    }
}
