package io.raftmq.chaos.nemesis;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** What faults have done to nodes that is not visible from their processes. Thread-safe. */
public final class Impairments {
    private final Set<Integer> nodes = ConcurrentHashMap.newKeySet();
    private volatile boolean corruption;

    /** Whether the node's disk hangs, or was replaced and is not filled yet: it counts towards no majority. */
    public boolean isImpaired(int node) {
        return nodes.contains(node);
    }

    /** Whether a file was corrupted and is not known to be repaired. */
    public boolean hasCorruption() {
        return corruption;
    }

    void impair(int node) {
        nodes.add(node);
    }

    void restore(int node) {
        nodes.remove(node);
    }

    void corruption(boolean present) {
        corruption = present;
    }
}
