package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.config.SendSettings;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.Workers;
import io.raftmq.broker.gateway.common.lease.SharedProgress;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What all connections of the gateway share. Thread-safe.
 *
 * @param clients of all open connections
 * @param strict whether {@code rocketmq.strict-validation} is on
 */
public record ServerContext(
        GatewayServices node,
        Workers workers,
        GrpcCounters counters,
        Set<Client> clients,
        SharedProgress progress,
        boolean strict) {
    public ServerContext(GatewayServices node, GatewayPeers peers) {
        this(
                node,
                new Workers(node.config()),
                new GrpcCounters(),
                ConcurrentHashMap.newKeySet(),
                new SharedProgress(peers),
                SendSettings.of(node.config()).strict());
    }
}
