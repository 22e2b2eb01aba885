package io.raftmq.broker.tool.promotion;

import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import java.util.Collection;

/** Whether a promotion may proceed, from the checks of the site's nodes. */
final class PromotionRules {
    private PromotionRules() {}

    static boolean isPending(Collection<PromotionStepResponse> checks) {
        return checks.stream().anyMatch(check -> !check.getPendingClusterId().isEmpty());
    }

    /** Decides before any node is paused. A plan that has changed a store is finished even if the other site has returned. */
    static void requirePromotable(int coordinator, Collection<PromotionStepResponse> checks) {
        boolean begun = false;
        for (PromotionStepResponse node : checks) {
            for (PromotionStepResponse other : checks) {
                boolean finishedThere = other.getClusterId().equals(node.getPendingClusterId());
                begun |= node.getStarted() || finishedThere;
                if (node.getNodeId() == coordinator
                        && !finishedThere
                        && ClusterLineage.replaces(other.getClusterId(), node.getClusterId())) {
                    throw new RecoveryException("node " + other.getNodeId() + " has been promoted, and node "
                            + coordinator + " has not: send the command to node " + other.getNodeId());
                }
            }
        }
        if (!begun) {
            requireSilence(checks);
        }
    }

    static void requireSilence(Collection<PromotionStepResponse> checks) {
        for (PromotionStepResponse check : checks) {
            if (check.getAnsweringCount() > 0) {
                throw new RecoveryException("the other site, or a node in --lost-nodes, still answers at "
                        + String.join(", ", check.getAnsweringList()) + " (checked from node " + check.getNodeId() + ")"
                        + ". If the other site works, use raftmq site switch, which loses nothing; otherwise stop its nodes"
                        + " and those in --lost-nodes first");
            }
        }
    }
}
