package io.raftmq.client.admin;

import com.google.protobuf.Message;
import io.raftmq.client.net.Blocking;
import io.raftmq.client.net.RequestException;
import io.raftmq.client.routing.ClusterCalls;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.MetadataRequest;
import io.raftmq.client.wire.proto.MetadataResponse;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Requests that the metadata group answers, waited for. Thread-safe. */
final class MetadataCalls {
    private final ClusterCalls cluster;
    private final Duration patience;

    MetadataCalls(ClusterCalls cluster, Duration patience) {
        this.cluster = cluster;
        this.patience = patience;
    }

    <Q extends Message, T extends Message> T call(ApiKey<Q, T> api, Q request) {
        return Blocking.await(cluster.call(api, request, patience));
    }

    /**
     * What the cluster says of the topics; of all, if none is named. That one is unknown is a node's answer only if it could
     * make sure; one that is cut off from the others cannot, and another is asked.
     */
    MetadataResponse metadata(List<String> topics) {
        MetadataRequest request =
                MetadataRequest.newBuilder().addAllTopics(topics).build();
        return Blocking.await(cluster.call(ApiKey.METADATA, request, patience, MetadataCalls::notTold));
    }

    private static @Nullable RequestException notTold(MetadataResponse answer) {
        return answer.getTopicsList().stream()
                .filter(topic -> topic.getError() != 0 && topic.getError() != ErrorCode.UNKNOWN_TOPIC.id())
                .findFirst()
                .map(topic -> topic.getError() == ErrorCode.FORBIDDEN.id()
                        ? RequestException.forbiddenTopic(topic.getName())
                        : RequestException.result(
                                topic.getError(),
                                "the node cannot determine whether topic " + topic.getName() + " exists; try again"))
                .orElse(null);
    }
}
