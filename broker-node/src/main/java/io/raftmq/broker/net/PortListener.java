package io.raftmq.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import java.net.InetSocketAddress;

/** The listening socket of another protocol, with its connections. Thread-safe. */
public final class PortListener implements AutoCloseable {
    private final Channel socket;
    private final ChannelGroup connections;

    PortListener(Channel socket, ChannelGroup connections) {
        this.socket = socket;
        this.connections = connections;
    }

    public int port() {
        return ((InetSocketAddress) socket.localAddress()).getPort();
    }

    /** Accepts connections from now on; until then they wait in the backlog. */
    public void accept() {
        socket.config().setAutoRead(true);
    }

    /** Stops listening and closes every connection. */
    @Override
    public void close() {
        socket.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly();
    }
}
