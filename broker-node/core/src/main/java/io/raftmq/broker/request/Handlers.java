package io.raftmq.broker.request;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.request.admin.AdminHandlers;
import io.raftmq.broker.request.backup.BackupHandlers;
import io.raftmq.broker.request.common.ApiTable;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.broker.request.common.PartitionServices;
import io.raftmq.broker.request.consume.ConsumeHandlers;
import io.raftmq.broker.request.metadata.MetadataHandlers;
import io.raftmq.broker.request.produce.ProduceHandlers;
import io.raftmq.broker.request.session.SessionHandlers;
import java.util.function.Supplier;

/** Builds a node's table of request handlers from those of each package. */
public final class Handlers {
    private Handlers() {}

    /** What a node serves before it has joined a cluster. */
    public static ApiTable whileStarting(BrokerConfig config, Supplier<Identity> identity, Access access) {
        ApiTable table = new ApiTable();
        SessionHandlers.register(table, config, identity, access, () -> 0);
        return table;
    }

    /**
     * What a running node serves: every API.
     *
     * @param table has the handlers that live outside this package tree, and gets all others
     */
    public static ApiTable serving(
            NodeServices node, Supplier<Identity> identity, Access access, BackupHandlers backup, ApiTable table) {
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
        return table.requireComplete();
    }
}
