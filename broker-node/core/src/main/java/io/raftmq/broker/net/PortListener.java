package io.raftmq.broker.net;

import io.netty.channel.Channel;
import io.netty.channel.group.ChannelGroup;
import java.io.IOException;
import java.net.InetSocketAddress;

/** The listening socket of another protocol, with its connections. Thread-safe. */
public final class PortListener implements AutoCloseable {
    private final Binder binder;
    private final int port;
    private final ChannelGroup connections;
    private volatile Channel socket;

    interface Binder {
        Channel bind(int port) throws IOException;
    }

    PortListener(Binder binder, int port, ChannelGroup connections) throws IOException {
        this.binder = binder;
        this.socket = binder.bind(port);
        this.port = ((InetSocketAddress) socket.localAddress()).getPort();
        this.connections = connections;
    }

    public int port() {
        return port;
    }

    /** Accepts connections from now on; until then they wait in the backlog. */
    public void accept() {
        socket.config().setAutoRead(true);
    }

    /** Stops listening and closes every connection, until {@link #resume}. */
    public void suspend() {
        socket.close().awaitUninterruptibly();
        // Closing the group itself would close all later connections too.
        for (Channel connection : connections) {
            var unused = connection.close();
        }
    }

    /** Listens on the same port again, unless it does. */
    public void resume() throws IOException {
        if (!socket.isOpen()) {
            socket = binder.bind(port);
            accept();
        }
    }

    /** Stops listening and closes every connection. */
    @Override
    public void close() {
        socket.close().awaitUninterruptibly();
        connections.close().awaitUninterruptibly();
    }
}
