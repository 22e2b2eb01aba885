package io.raftmq.broker.request.metadata;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.MetaApi;
import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ApiKey;
import java.util.Map;

/** Registers the APIs that read or change the cluster's metadata. */
public final class MetadataHandlers {
    private MetadataHandlers() {}

    public static void register(Map<ApiKey, ApiHandler> table, NodeServices node, Access access) {
        MetadataForwarder forwarder = node.metaForwarder();
        for (MetaApi<?, ?> api : MetaApi.ALL) {
            MetadataGroupHandler handler = new MetadataGroupHandler(api, forwarder);
            table.put(
                    api.key(),
                    api.key() == ApiKey.SUBSCRIBE
                            ? new SubscribeHandler(
                                    handler, node.meta()::image, node.counters().refusals())
                            : handler);
            if (api.key() == ApiKey.ALTER_USER) {
                table.put(api.key(), new AlterUserHandler(handler, access));
            }
        }
        CreateTopicHandler createTopic =
                new CreateTopicHandler(forwarder, node.images(), node.config().topicDefaults());
        table.put(ApiKey.CREATE_TOPIC, createTopic);
        table.put(ApiKey.METADATA, new MetadataHandler(node.meta(), createTopic, node.partitions()));
        table.put(
                ApiKey.TRANSFER_LEADER,
                new TransferLeaderHandler(
                        node.partitions(),
                        node.meta()::image,
                        forwarder,
                        node.links(),
                        node.config().limits().requestTimeout()));
        table.put(ApiKey.AWAIT_ASSIGNMENT, new AwaitAssignmentHandler(node.images()));
    }
}
