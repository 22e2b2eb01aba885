package io.raftmq.client.admin;

import io.raftmq.client.ClusterDescription;
import io.raftmq.client.ClusterSettings;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterClusterRequest;
import io.raftmq.client.wire.proto.AlterClusterResponse;
import io.raftmq.client.wire.proto.ClaimStoreRequest;
import io.raftmq.client.wire.proto.DrainNodeRequest;
import io.raftmq.client.wire.proto.MovePartitionRequest;
import io.raftmq.client.wire.proto.RemoveNodeRequest;
import io.raftmq.client.wire.proto.TransferLeaderRequest;
import java.util.List;

/** The cluster, its nodes, and which of them has which replica. Thread-safe. */
final class NodeCalls {
    private final MetadataCalls metadata;

    NodeCalls(MetadataCalls metadata) {
        this.metadata = metadata;
    }

    ClusterDescription describe() {
        return Descriptions.cluster(metadata.metadata(List.of()));
    }

    ClusterSettings alter(ClusterSettings change) {
        AlterClusterRequest.Builder request = AlterClusterRequest.newBuilder();
        if (change.featureLevel() != null) {
            request.setFeatureLevel(change.featureLevel());
        }
        if (change.autoCreateTopics() != null) {
            request.setAutoCreateTopics(change.autoCreateTopics());
        }
        if (change.defaultPartitions() != null) {
            request.setDefaultPartitions(change.defaultPartitions());
        }
        AlterClusterResponse answer = metadata.call(ApiKey.ALTER_CLUSTER, request.build());
        return new ClusterSettings(
                answer.getFeatureLevel(), answer.getAutoCreateTopics(), answer.getDefaultPartitions());
    }

    void claimStore(String store) {
        metadata.call(
                ApiKey.CLAIM_STORE,
                ClaimStoreRequest.newBuilder().setStore(store).build());
    }

    int drain(int nodeId) {
        DrainNodeRequest request =
                DrainNodeRequest.newBuilder().setNodeId(nodeId).build();
        return metadata.call(ApiKey.DRAIN_NODE, request).getPartitionsLeft();
    }

    void undrain(int nodeId) {
        DrainNodeRequest request =
                DrainNodeRequest.newBuilder().setNodeId(nodeId).setUndo(true).build();
        metadata.call(ApiKey.DRAIN_NODE, request);
    }

    void remove(int nodeId) {
        RemoveNodeRequest request =
                RemoveNodeRequest.newBuilder().setNodeId(nodeId).build();
        metadata.call(ApiKey.REMOVE_NODE, request);
    }

    void movePartition(TopicPartition partition, List<Integer> nodeIds) {
        if (nodeIds.isEmpty()) {
            throw new IllegalArgumentException("a partition move needs at least one target node");
        }
        move(partition, nodeIds);
    }

    void cancelMove(TopicPartition partition) {
        move(partition, List.of());
    }

    private void move(TopicPartition partition, List<Integer> nodeIds) {
        MovePartitionRequest request = MovePartitionRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .addAllReplicas(nodeIds)
                .build();
        metadata.call(ApiKey.MOVE_PARTITION, request);
    }

    void transferLeader(TopicPartition partition, int nodeId) {
        TransferLeaderRequest request = TransferLeaderRequest.newBuilder()
                .setTopic(partition.topic())
                .setPartition(partition.partition())
                .setNodeId(nodeId)
                .build();
        metadata.call(ApiKey.TRANSFER_LEADER, request);
    }
}
