package io.raftmq.broker.gateway.grpc.session;

import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.Workers;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * What all connections of the gateway share. Thread-safe.
 *
 * @param clients of all open connections
 */
public record ServerContext(GatewayServices node, Workers workers, GrpcCounters counters, Set<Client> clients) {
    public ServerContext(GatewayServices node) {
        this(node, new Workers(node.config()), new GrpcCounters(), ConcurrentHashMap.newKeySet());
    }
}
