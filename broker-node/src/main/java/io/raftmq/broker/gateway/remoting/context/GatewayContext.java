package io.raftmq.broker.gateway.remoting.context;

import io.netty.channel.EventLoop;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.cluster.ClientRelay;
import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The shared parts that the gateway's request handlers are built from. */
public record GatewayContext(
        GatewayServices node,
        GatewayPeers peers,
        GatewayNodes nodes,
        ClientDirectory clients,
        ClientRelay relay,
        Routes routes,
        Topics topics,
        MessageSender sender,
        Map<String, StoredMessageWriter> writers,
        GatewayCounters counters,
        BooleanSupplier open) {

    /** The writer of the listener with that name, or of the default listener if this node lacks it. */
    public StoredMessageWriter writer(String listener) {
        return Objects.requireNonNull(writers.getOrDefault(listener, writers.get("")));
    }

    /** The writer whose message ids name an address that this client can reach. */
    public StoredMessageWriter writer(ClientConnection client) {
        return writer(client.listener().name());
    }

    public BrokerConfig.RocketMq settings() {
        return node.config().rocketMq();
    }

    /** Runs a short task periodically on an event loop until the gateway closes. */
    public void every(Duration period, EventLoop loop, Runnable task) {
        var unused = loop.schedule(
                () -> {
                    if (open.getAsBoolean()) {
                        every(period, loop, task);
                        task.run();
                    }
                },
                period.toMillis(),
                TimeUnit.MILLISECONDS);
    }
}
