package io.raftmq.client;

import java.util.List;

/**
 * A client that is connected to a node. A client that uses several nodes appears once for each.
 *
 * @param protocol {@code native}, {@code rocketmq} or {@code grpc}
 * @param address the {@code host:port} that it connects from
 * @param clientId the id that it gave itself
 * @param user the authenticated user, or empty
 * @param software the name and version that it reported
 * @param groups the consumer and producer groups of a RocketMQ client, at most 20; empty for a native one
 */
public record ClientConnection(
        int nodeId,
        String protocol,
        String address,
        String clientId,
        String user,
        String software,
        List<String> groups) {
    public ClientConnection {
        groups = List.copyOf(groups);
    }
}
