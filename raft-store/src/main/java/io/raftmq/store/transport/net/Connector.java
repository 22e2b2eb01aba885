package io.raftmq.store.transport.net;

import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.raftmq.store.EventLoops;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.function.Consumer;

/** Dials a peer. */
final class Connector {
    private final NodeAddress peer;
    private final ConnectionSettings settings;
    private final EventLoops eventLoops;
    private final EventLoop eventLoop;

    Connector(NodeAddress peer, ConnectionSettings settings, EventLoops eventLoops, EventLoop eventLoop) {
        this.peer = peer;
        this.settings = settings;
        this.eventLoops = eventLoops;
        this.eventLoop = eventLoop;
    }

    /** Dials; {@code onFailure} is called on the event loop unless {@code handler} becomes active. */
    void dial(FrameHandler handler, long slackNanos, Consumer<Throwable> onFailure) {
        Duration timeout = settings.connectTimeout().plusNanos(slackNanos);
        NodeAddress location = settings.locations().locate(peer);
        eventLoops
                .dialling(eventLoop)
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, Sockets.ALLOCATOR)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, Math.toIntExact(timeout.toMillis()))
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, Sockets.WATER_MARK)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        settings.tls().guardMade(channel.pipeline(), timeout);
                        channel.pipeline().addLast(handler);
                    }
                })
                .connect(InetSocketAddress.createUnresolved(location.host(), location.port()))
                .addListener(done -> {
                    if (!done.isSuccess()) {
                        onFailure.accept(done.cause());
                    }
                });
    }
}
