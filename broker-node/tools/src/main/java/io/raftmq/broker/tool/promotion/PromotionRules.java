package io.raftmq.broker.tool.promotion;

import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.tool.recovery.RecoveryException;
import io.raftmq.client.wire.proto.PromoteSiteRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import java.util.Collection;
import java.util.Optional;

/** Whether a promotion may proceed, from the checks of the site's nodes. */
final class PromotionRules {
    private PromotionRules() {}

    static boolean isPending(Collection<PromotionStepResponse> checks) {
        return checks.stream().anyMatch(check -> !check.getPendingClusterId().isEmpty());
    }

    /** Decides before any node is paused. A plan that has changed a store is finished even if the other site has returned. */
    static void requirePromotable(
            int coordinator, PromoteSiteRequest request, Collection<PromotionStepResponse> checks) {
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
            requireSilence(request, checks);
        }
    }

    static void requireSilence(PromoteSiteRequest request, Collection<PromotionStepResponse> checks) {
        answering(request, checks).filter(where -> !request.getAllowReachable()).ifPresent(where -> {
            throw new RecoveryException(where
                    + ". If the other site works, use raftmq site switch, which loses nothing, or repair the link;"
                    + " otherwise stop its nodes and those in --lost-nodes first. If only a proxy in front of dead nodes answers,"
                    + " or no client can reach them, add --allow-reachable");
        });
    }

    /** Who has reached a node that should be down, and where. */
    static Optional<String> answering(PromoteSiteRequest request, Collection<PromotionStepResponse> checks) {
        return checks.stream()
                .filter(check -> check.getAnsweringCount() > 0)
                .findFirst()
                .map(check -> "the other site, or a node in --lost-nodes, still answers at "
                        + String.join(", ", check.getAnsweringList()) + " (checked from node " + check.getNodeId()
                        + ")")
                .or(() -> request.getAnsweringCount() == 0
                        ? Optional.empty()
                        : Optional.of("the other site still answers at " + String.join(", ", request.getAnsweringList())
                                + " (checked by this command), so it may be serving clients"));
    }
}
