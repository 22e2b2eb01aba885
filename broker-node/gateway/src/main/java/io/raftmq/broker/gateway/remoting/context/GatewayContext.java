package io.raftmq.broker.gateway.remoting.context;

import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.gateway.common.GatewayPeers;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.common.MessageSender;
import io.raftmq.broker.gateway.remoting.cluster.ClientDirectory;
import io.raftmq.broker.gateway.remoting.cluster.ClientRelay;
import io.raftmq.broker.gateway.remoting.cluster.GatewayNodes;
import io.raftmq.broker.gateway.remoting.codec.ClientKind;
import io.raftmq.broker.gateway.remoting.codec.StoredMessageWriter;
import io.raftmq.broker.gateway.remoting.route.Routes;
import io.raftmq.broker.gateway.remoting.route.Topics;
import io.raftmq.broker.gateway.remoting.session.ClientConnection;
import io.raftmq.broker.gateway.remoting.session.Exchange;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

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
    /** The group under which mqadmin and the dashboard pull. */
    private static final String TOOLS_GROUP = "TOOLS_CONSUMER";

    /** The writer of the listener with that name, or of the default listener if this node lacks it. */
    public StoredMessageWriter writer(String listener) {
        return Objects.requireNonNull(writers.getOrDefault(listener, writers.get("")));
    }

    /** The writer whose message ids name an address that this client can reach. */
    public StoredMessageWriter writer(ClientConnection client) {
        return writer(client.listener().name());
    }

    /**
     * The writer for a request's client. A JavaScript client knows a message only by its offset id, so every node must give it the
     * same one. Completes at once, or on the exchange's event loop.
     */
    public CompletableFuture<StoredMessageWriter> writerFor(Exchange exchange) {
        ClientKind kind = ClientKind.of(exchange.request());
        return kind == ClientKind.JAVASCRIPT
                        || exchange.request().text("consumerGroup", "").equals(TOOLS_GROUP)
                ? masterWriter(exchange)
                : CompletableFuture.completedFuture(
                        writer(exchange.connection()).to(kind));
    }

    /** Tools report a message as consumed only if its store host is the master of the cluster list. Resolving that may block. */
    public CompletableFuture<StoredMessageWriter> masterWriter(Exchange exchange) {
        StoredMessageWriter own = writer(exchange.connection()).to(ClientKind.of(exchange.request()));
        String master = routes.masterForTools(exchange.connection().listener());
        int colon = master.lastIndexOf(':');
        String host = master.substring(0, colon);
        Supplier<StoredMessageWriter> resolve = () -> {
            var address = new InetSocketAddress(host, Integer.parseInt(master.substring(colon + 1)));
            return address.isUnresolved() ? own : own.at(address);
        };
        return NetUtil.isValidIpV4Address(host)
                ? CompletableFuture.completedFuture(resolve.get())
                : exchange.offLoop(resolve).exceptionally(busy -> own);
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
