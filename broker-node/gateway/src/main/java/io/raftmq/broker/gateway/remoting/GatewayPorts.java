package io.raftmq.broker.gateway.remoting;

import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.gateway.common.GatewayServices;
import io.raftmq.broker.gateway.remoting.session.CommandDispatcher;
import io.raftmq.broker.gateway.remoting.session.GatewayCounters;
import io.raftmq.broker.gateway.remoting.session.RemotingProtocol;
import io.raftmq.broker.net.PortListener;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Binds the gateway's ports. With their VIP channel on, clients and tools send most requests to the port two below the one that a
 * route names, so each port in a route has such a VIP port. A node starts without one that is in use.
 */
final class GatewayPorts {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayPorts.class);
    private static final int VIP_BELOW = 2;
    private static final int MAX_PORT = 65_535;
    private static final int FREE_PAIR_ATTEMPTS = 100;

    private final GatewayServices node;
    private final BrokerConfig config;
    private final CommandDispatcher dispatcher;
    private final GatewayCounters counters;
    private final List<PortListener> listeners;
    private final String vipMode;

    /** The VIP ports of configured ports. They come last, when the node has all ports that it needs. */
    private final Map<Role, Integer> vipPorts = new LinkedHashMap<>();

    private boolean closed;

    private record Role(Listener listener, boolean nameServer) {
        String key() {
            return listener.key(nameServer ? Setting.ROCKETMQ_NAMESRV_PORT : Setting.ROCKETMQ_BROKER_PORT);
        }
    }

    /** The port to give to clients, and the one that routes name. */
    record Advertised(int port, int inRoutes) {}

    /** @param listeners gets each port that is bound; must be thread-safe */
    GatewayPorts(
            GatewayServices node,
            CommandDispatcher dispatcher,
            GatewayCounters counters,
            List<PortListener> listeners) {
        this.node = node;
        this.config = node.config();
        this.dispatcher = dispatcher;
        this.counters = counters;
        this.listeners = listeners;
        this.vipMode = config.startupValues().text(Setting.ROCKETMQ_VIP_PORTS);
    }

    Advertised listen(Listener listener, boolean nameServer) throws IOException {
        Role role = new Role(listener, nameServer);
        Listener.Port port = nameServer ? listener.nameServer() : listener.broker();
        // A port mapping leads only to the configured port.
        boolean movable = listener.isDefault() && port.advertised() == 0;
        int bound = bindOrFallBack(role, port.port(), movable);
        long routed = bound + config.startupValues().number(Setting.ROCKETMQ_ROUTE_PORT_OFFSET);
        if (!movable || bound != port.port() || routed == bound) {
            return new Advertised(port.advertisedOr(bound), port.advertisedOr(bound));
        }
        if (routed < 1 || routed > MAX_PORT) {
            throw new IOException(
                    role.key() + " plus rocketmq.route-port-offset is " + routed + ", which is not a port");
        }
        vipPorts.remove(role);
        return new Advertised(bound, bindOrFallBack(role, (int) routed, true));
    }

    private int bindOrFallBack(Role role, int port, boolean movable) throws IOException {
        if (port == 0) {
            return bindFreePair(role);
        }
        try {
            listeners.add(bind(role, port, false));
        } catch (IOException taken) {
            if (!movable || !config.rocketMq().portFallback()) {
                throw taken;
            }
            int free = bindFreePair(role);
            LOG.warn("{}; using port {} instead", taken.getMessage(), free);
            return free;
        }
        if (!vipMode.equals("off") && port > VIP_BELOW) {
            vipPorts.put(role, port - VIP_BELOW);
        }
        return port;
    }

    private int bindFreePair(Role role) throws IOException {
        for (int attempt = 1; ; attempt++) {
            PortListener main = bind(role, 0, false);
            try {
                if (!vipMode.equals("off")) {
                    requireUnreserved(role, main.port() - VIP_BELOW);
                    listeners.add(bind(role, main.port() - VIP_BELOW, true));
                }
            } catch (IOException taken) {
                if (attempt < FREE_PAIR_ATTEMPTS) {
                    main.close();
                    continue;
                }
                warn(taken.getMessage());
            }
            listeners.add(main);
            return main.port();
        }
    }

    /** A server's SO_REUSEADDR would take a port that another program has bound in order to listen on it later. */
    private static void requireUnreserved(Role role, int port) throws IOException {
        try (Socket probe = new Socket()) {
            probe.bind(new InetSocketAddress(role.listener().host(), port));
        }
    }

    /** Whether the VIP ports must not be opened while another node on this host is down, since that node may need them. */
    boolean yieldsToNeighbors() {
        return vipMode.equals("auto") && !vipPorts.isEmpty();
    }

    /** Opens the VIP ports of the configured ports. Blocks. */
    synchronized void openVipPorts() {
        if (closed) {
            return;
        }
        vipPorts.forEach((role, port) -> {
            try {
                if (port == config.httpPort() || port == config.rocketMq().grpcPort()) {
                    // These may not be bound yet.
                    warn("port " + port + " (" + role.key() + " minus 2) is this node's HTTP or gRPC port");
                } else {
                    PortListener vip = bind(role, port, true);
                    listeners.add(vip);
                    vip.accept();
                }
            } catch (IOException taken) {
                warn(taken.getMessage());
            }
        });
    }

    /** No port is opened after this. */
    synchronized void stopOpening() {
        closed = true;
    }

    private static void warn(@Nullable String problem) {
        LOG.warn(
                "no VIP port: {}. RocketMQ's dashboard and its clients before 4.5 need it; free the port, or set rocketmq.route-port-offset",
                problem);
    }

    private PortListener bind(Role role, int port, boolean vip) throws IOException {
        Listener of = role.listener();
        RemotingProtocol protocol =
                new RemotingProtocol(dispatcher, counters, config.net().maxFrameBytes(), of, role.nameServer(), vip);
        return node.server().listen(of.name(), of.host(), port, role.key() + (vip ? " minus 2" : ""), protocol);
    }
}
