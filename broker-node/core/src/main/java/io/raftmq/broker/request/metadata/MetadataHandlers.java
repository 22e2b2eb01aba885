package io.raftmq.broker.request.metadata;

import com.google.protobuf.Message;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.cluster.MetadataSpread;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.GroupGate;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.RegisterClassicGroupRequest;
import io.raftmq.client.wire.proto.SubscribeRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Registers the APIs that read or change the cluster's metadata. */
public final class MetadataHandlers {
    private MetadataHandlers() {}

    public static void register(ApiTable table, NodeServices node, Access access) {
        MetadataForwarder forwarder = node.metaForwarder();
        ApiKey.values().stream().filter(ApiKey::isPassedOn).forEach(api -> passOn(table, api, forwarder));
        GroupGate gate = new GroupGate(node);
        table.put(
                ApiKey.REGISTER_CLASSIC_GROUP,
                gate.before(
                        new MetadataGroupHandler<>(ApiKey.REGISTER_CLASSIC_GROUP, forwarder),
                        RegisterClassicGroupRequest::getGroup));
        // A node that lacks a canary property would let a canary skip the messages of the stable members.
        Supplier<CompletableFuture<?>> spread = () -> CompletableFuture.allOf(
                access.newest(),
                MetadataSpread.toOthers(
                        node.links(), node.meta().image(), node.config().nodeId()));
        table.put(
                ApiKey.ALTER_GROUP,
                new AlterGroupHandler(
                        new MetadataGroupHandler<>(ApiKey.ALTER_GROUP, forwarder),
                        new MetadataGroupHandler<>(ApiKey.ALTER_GROUP, forwarder, spread),
                        node.settings()));
        table.put(ApiKey.COPY_GROUP, new MetadataGroupHandler<>(ApiKey.COPY_GROUP, forwarder, spread));
        table.put(
                ApiKey.SUBSCRIBE,
                gate.before(
                        new SubscribeHandler(
                                new MetadataGroupHandler<>(ApiKey.SUBSCRIBE, forwarder),
                                node.meta()::image,
                                node.counters().refusals()),
                        SubscribeRequest::getGroup));
        // This node enforces these from its own copy of the metadata, so it responds once that has the change.
        table.put(ApiKey.ALTER_CLUSTER, new MetadataGroupHandler<>(ApiKey.ALTER_CLUSTER, forwarder, access::newest));
        table.put(ApiKey.ALTER_QUOTA, new MetadataGroupHandler<>(ApiKey.ALTER_QUOTA, forwarder, access::newest));
        AlterUserHandler alterUser =
                new AlterUserHandler(new MetadataGroupHandler<>(ApiKey.ALTER_USER, forwarder, access::newest), access);
        table.put(ApiKey.ALTER_USER, alterUser);
        table.put(
                ApiKey.DESCRIBE_GROUP,
                new DescribeGroupHandler(
                        new MetadataGroupHandler<>(ApiKey.DESCRIBE_GROUP, forwarder),
                        node.meta()::image,
                        node.counters().refusals()));
        CreateTopicHandler createTopic =
                new CreateTopicHandler(forwarder, node.images(), node.config().topicDefaults());
        TierPrecondition tier = new TierPrecondition(node);
        table.put(ApiKey.CREATE_TOPIC, tier.beforeCreate(createTopic));
        table.put(ApiKey.ALTER_TOPIC, tier.beforeAlter(new MetadataGroupHandler<>(ApiKey.ALTER_TOPIC, forwarder)));
        for (var api : List.of(ApiKey.PREVIEW_CHANGES, ApiKey.PREVIEW_USERS)) {
            table.put(api, new PreviewHandler(api, node, createTopic, tier, alterUser));
        }
        table.put(ApiKey.METADATA, new MetadataHandler(node.meta(), createTopic, node.partitions()));
        table.put(
                ApiKey.TRANSFER_LEADER,
                new TransferLeaderHandler(
                        node.partitions(),
                        node.meta()::image,
                        forwarder,
                        node.links(),
                        node.config().limits().requestTimeout()));
        AwaitAssignmentHandler assignments = new AwaitAssignmentHandler(node.images());
        node.counters().limits().add(assignments::measure);
        table.put(ApiKey.AWAIT_ASSIGNMENT, assignments);
    }

    private static <Q extends Message> void passOn(ApiTable table, ApiKey<Q, ?> api, MetadataForwarder forwarder) {
        table.put(api, new MetadataGroupHandler<>(api, forwarder));
    }
}
