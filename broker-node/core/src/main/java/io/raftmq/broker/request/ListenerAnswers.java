package io.raftmq.broker.request;

import io.raftmq.client.wire.proto.Failure;
import io.raftmq.client.wire.proto.MetadataResponse;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.PartitionInfo;
import io.raftmq.client.wire.proto.TopicInfo;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.RouteAnswers;
import java.util.HashSet;
import java.util.Set;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the node addresses in responses for one named listener.
 *
 * @param endpoints by node id; null for a node without this listener, which its clients then do not see
 */
record ListenerAnswers(IntFunction<@Nullable Endpoint> endpoints) {

    MetadataResponse metadata(MetadataResponse response) {
        MetadataResponse.Builder changed = response.toBuilder().clearNodes();
        Set<Integer> hidden = new HashSet<>();
        for (NodeInfo node : response.getNodesList()) {
            Endpoint endpoint = endpoints.apply(node.getId());
            if (endpoint == null) {
                hidden.add(node.getId());
            } else {
                changed.addNodes(node.toBuilder().setHost(endpoint.host()).setPort(endpoint.port()));
            }
        }
        if (hidden.isEmpty()) {
            return changed.build();
        }
        for (TopicInfo.Builder topic : changed.getTopicsBuilderList()) {
            for (PartitionInfo.Builder partition : topic.getPartitionsBuilderList()) {
                if (hidden.contains(partition.getLeader())) {
                    partition.setLeader(RouteAnswers.NO_NODE);
                }
            }
        }
        return changed.build();
    }

    Failure failure(Failure failure) {
        if (!failure.hasLeader()) {
            return failure;
        }
        Endpoint endpoint = endpoints.apply(failure.getLeader().getNodeId());
        return endpoint == null
                ? failure.toBuilder().clearLeader().build()
                : failure.toBuilder()
                        .setLeader(failure.getLeader().toBuilder()
                                .setHost(endpoint.host())
                                .setPort(endpoint.port()))
                        .build();
    }
}
