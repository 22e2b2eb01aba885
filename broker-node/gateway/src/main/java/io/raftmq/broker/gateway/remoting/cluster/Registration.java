package io.raftmq.broker.gateway.remoting.cluster;

import io.raftmq.client.wire.proto.GatewayClient;
import io.raftmq.client.wire.proto.GatewayConsumer;
import org.jspecify.annotations.Nullable;

/** What one connection has announced, and the node that has the connection. */
public record Registration(int node, GatewayClient client) {

    /** Its part in a consumer group, if it has one. */
    public @Nullable GatewayConsumer consumer(String group) {
        for (GatewayConsumer consumer : client.getConsumersList()) {
            if (consumer.getGroup().equals(group)) {
                return consumer;
            }
        }
        return null;
    }
}
