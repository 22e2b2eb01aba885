package io.raftmq.broker.request;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.request.admin.AdminHandlers;
import io.raftmq.broker.request.backup.BackupHandlers;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.broker.request.common.PartitionServices;
import io.raftmq.broker.request.consume.ConsumeHandlers;
import io.raftmq.broker.request.metadata.MetadataHandlers;
import io.raftmq.broker.request.produce.ProduceHandlers;
import io.raftmq.broker.request.session.SessionHandlers;
import io.raftmq.client.wire.ApiKey;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Supplier;

/** Builds a node's table of request handlers from those of each package. */
public final class Handlers {
    private Handlers() {}

    /** What a node serves before it has joined a cluster. */
    public static ApiTable whileStarting(BrokerConfig config, Supplier<Identity> identity, Access access) {
        Map<ApiKey, ApiHandler> table = new EnumMap<>(ApiKey.class);
        SessionHandlers.register(table, config, identity, access, () -> 0);
        return ApiTable.of(table);
    }

    /**
     * What a running node serves: every API.
     *
     * @param others the handlers that live outside this package tree
     */
    public static ApiTable serving(
            NodeServices node,
            Supplier<Identity> identity,
            Access access,
            BackupHandlers backup,
            Map<ApiKey, ApiHandler> others) {
        Map<ApiKey, ApiHandler> table = new EnumMap<>(ApiKey.class);
        PartitionServices shared = PartitionServices.of(node);
        SessionHandlers.register(
                table,
                node.config(),
                identity,
                access,
                () -> node.meta().image().featureLevel());
        MetadataHandlers.register(table, node, access);
        ProduceHandlers.register(table, node, shared);
        ConsumeHandlers.register(table, node, shared);
        AdminHandlers.register(table, node, shared);
        backup.register(table);
        table.putAll(others);
        return ApiTable.complete(table);
    }
}
