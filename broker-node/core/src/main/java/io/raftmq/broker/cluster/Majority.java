package io.raftmq.broker.cluster;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/**
 * Judges whether a majority of the cluster is out of this node's reach. Time is counted in checks, so a node that was paused or
 * starved does not hold that time against its peers. Not thread-safe.
 */
public final class Majority {
    public static final int CHECK_MS = 100;

    private static final int DOWN_MS = 3_000;

    private final Map<Integer, Long> silentMs = new HashMap<>();
    private final Set<Integer> down = new HashSet<>();
    private Set<Integer> nodes = Set.of();
    private Set<Integer> voters = Set.of();

    /**
     * To be called every {@link #CHECK_MS}.
     *
     * @param metadataVoters those of the nodes that vote in the metadata group
     * @param slackMs what overload adds to timeouts
     */
    public void check(Set<Integer> allNodes, Set<Integer> metadataVoters, Set<Integer> silent, long slackMs) {
        nodes = allNodes;
        voters = metadataVoters;
        silentMs.keySet().retainAll(silent);
        down.retainAll(silent);
        for (int node : silent) {
            if (silentMs.merge(node, (long) CHECK_MS, Long::sum) >= DOWN_MS + slackMs) {
                down.add(node);
            }
        }
    }

    /**
     * Whether the nodes that are down or {@code leaving} are most of the metadata voters, and at least half of all nodes. With fewer,
     * as in a cluster of two, clients would be no better off with them.
     */
    public boolean isLostWithout(IntPredicate leaving) {
        Predicate<Integer> gone = node -> down.contains(node) || leaving.test(node);
        return 2 * voters.stream().filter(gone).count() > voters.size()
                && 2 * nodes.stream().filter(gone).count() >= nodes.size();
    }

    /** Whether every node is {@code leaving} or has been silent for a moment, as when the whole cluster stops. */
    public boolean isNobodyLeftWithout(IntPredicate leaving) {
        return nodes.stream().allMatch(node -> leaving.test(node) || silentMs.getOrDefault(node, 0L) >= DOWN_MS / 3);
    }
}
