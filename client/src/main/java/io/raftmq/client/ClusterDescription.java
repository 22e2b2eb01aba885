package io.raftmq.client;

import java.util.List;

/**
 * The cluster as one node sees it.
 *
 * @param metaLeader the node id of the metadata group's leader, or -1 while there is none
 * @param metadataIndex the last metadata index that the responding node had applied; higher is newer
 */
public record ClusterDescription(
        String clusterId, int metaLeader, long metadataIndex, int featureLevel, List<Node> nodes) {
    /**
     * A node of the cluster.
     *
     * @param client the {@code host:port} for clients
     * @param raft the {@code host:port} for other nodes
     * @param http the {@code host:port} for health checks and metrics, or empty if that is disabled
     * @param epoch a counter that increases each time the node's process registers
     * @param metaVoter whether the node votes in the metadata group
     * @param maxReplicas how many partition replicas the node can hold; 0 if it has no limit or the cluster is below
     *     feature level 3
     * @param site empty if the node has none
     * @param standby whether it only holds standby copies; false during a switch
     */
    public record Node(
            int id,
            String client,
            String raft,
            String http,
            String rack,
            boolean alive,
            long epoch,
            boolean metaVoter,
            boolean draining,
            int maxFeatureLevel,
            int maxReplicas,
            String site,
            boolean standby) {
        /** Creates a node without a site. */
        public Node(
                int id,
                String client,
                String raft,
                String http,
                String rack,
                boolean alive,
                long epoch,
                boolean metaVoter,
                boolean draining,
                int maxFeatureLevel,
                int maxReplicas) {
            this(
                    id,
                    client,
                    raft,
                    http,
                    rack,
                    alive,
                    epoch,
                    metaVoter,
                    draining,
                    maxFeatureLevel,
                    maxReplicas,
                    "",
                    false);
        }

        /** Creates a node without a replica limit. */
        public Node(
                int id,
                String client,
                String raft,
                String http,
                String rack,
                boolean alive,
                long epoch,
                boolean metaVoter,
                boolean draining,
                int maxFeatureLevel) {
            this(id, client, raft, http, rack, alive, epoch, metaVoter, draining, maxFeatureLevel, 0);
        }
    }
}
