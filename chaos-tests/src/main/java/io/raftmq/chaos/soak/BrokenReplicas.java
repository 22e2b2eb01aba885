package io.raftmq.chaos.soak;

import io.raftmq.chaos.cluster.ClusterException;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.nemesis.Strike;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/**
 * Replicas that went out of action although nobody touched what their nodes store. The cluster may make them anew, so they
 * have to be looked for before that.
 */
final class BrokenReplicas {
    private final Supplier<Map<Integer, Map<String, String>>> quarantined;
    private final IntPredicate damaged;
    private final Set<Integer> struck = new HashSet<>();

    /**
     * Of one round.
     *
     * @param quarantined by node the replicas that are out of action now, and why
     * @param damaged whether damage may still come to light on a node
     */
    BrokenReplicas(Supplier<Map<Integer, Map<String, String>>> quarantined, IntPredicate damaged) {
        this.quarantined = quarantined;
        this.damaged = damaged;
    }

    /** From now on the strike explains what breaks on its nodes, if it is of such a kind. */
    void explainedBy(Strike strike) {
        if (strike.kind().mayDamage()) {
            struck.addAll(strike.nodes());
        }
    }

    /** Throws a {@link ClusterException} if there are any that nothing explains. */
    void look() {
        Map<Integer, Map<String, String>> broken = new TreeMap<>(quarantined.get());
        broken.keySet().removeIf(node -> struck.contains(node) || damaged.test(node));
        if (!broken.isEmpty()) {
            throw new ClusterException("quarantined on nodes with no injected corruption: " + broken);
        }
    }

    /** The same; returns when the others are made anew. */
    void awaitNone(Duration limit) {
        look();
        Deadline.await(
                limit, () -> quarantined.get().isEmpty(), () -> "still quarantined, by node: " + quarantined.get());
    }
}
