package io.raftmq.store;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.channel.ChannelFactory;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.SocketProtocolFamily;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.net.Inet4Address;
import java.net.InetSocketAddress;
import java.nio.channels.spi.SelectorProvider;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.StreamSupport;

/**
 * A node's event loops. Each is one thread that does socket I/O and runs the Raft groups pinned to it, so that a
 * message passes from a socket through its partition to the next socket without waking another thread. Tasks must not
 * block. Uses epoll where available, which needs fewer system calls per frame than a selector and none of its locks.
 */
public final class EventLoops implements AutoCloseable {
    private static final boolean EPOLL = Epoll.isAvailable();
    /** How long a loop works on what it was handed before it looks at its sockets again. */
    private static final long TURN_MILLIS = 2;

    private static final long END_SECONDS = 5;

    private final EventLoopGroup loops;
    private final HostNames names = new HostNames();

    /**
     * Creates threads named {@code NAME-N-M}.
     *
     * @param count the number of threads; 0 for one per two cores, which leaves CPU for the disk and RocksDB threads
     */
    public EventLoops(String name, int count) {
        int threads = count > 0 ? count : Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
        loops = new Group(threads, new DefaultThreadFactory(name, true));
    }

    /** Loops that go back to their sockets sooner than Netty's do by default, which is after a second. */
    private static final class Group extends MultiThreadIoEventLoopGroup {
        Group(int threads, DefaultThreadFactory names) {
            super(threads, names, EPOLL ? EpollIoHandler.newFactory() : NioIoHandler.newFactory());
        }

        @Override
        protected IoEventLoop newChild(Executor thread, IoHandlerFactory sockets, Object... unused) {
            return new SingleThreadIoEventLoop(
                    this, thread, sockets, Integer.MAX_VALUE, RejectedExecutionHandlers.reject(), TURN_MILLIS);
        }
    }

    /** Returns the next loop in round-robin order, for a connection or a Raft group. */
    public EventLoop next() {
        return loops.next();
    }

    /** Every event loop. */
    public List<EventLoop> all() {
        return StreamSupport.stream(loops.spliterator(), false)
                .map(EventLoop.class::cast)
                .toList();
    }

    /** Returns a server bootstrap that spreads connections over the loops. */
    public ServerBootstrap listening() {
        return new ServerBootstrap().group(loops).channel(serverChannelType()).handler(DescriptorReserve.CLIENT_PORTS);
    }

    /** Returns the type of listening socket that these loops can serve. */
    public Class<? extends ServerChannel> serverChannelType() {
        return EPOLL ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
    }

    /** Returns a listening socket that these loops can serve, for a library that has its own bootstrap. */
    public ServerChannel newClientListener() {
        ServerChannel listener = EPOLL ? new EpollServerSocketChannel() : new NioServerSocketChannel();
        listener.pipeline().addLast(DescriptorReserve.CLIENT_PORTS);
        return listener;
    }

    /** As {@link #listening()}. An IPv4 address gets an IPv4 socket, so that 0.0.0.0 accepts no IPv6 connections. */
    public ServerBootstrap listening(InetSocketAddress address) {
        if (!(address.getAddress() instanceof Inet4Address)) {
            return listening();
        }
        ChannelFactory<ServerChannel> sockets = () -> EPOLL
                ? new EpollServerSocketChannel(SocketProtocolFamily.INET)
                : new NioServerSocketChannel(SelectorProvider.provider(), SocketProtocolFamily.INET);
        return new ServerBootstrap().group(loops).channelFactory(sockets).handler(DescriptorReserve.CLIENT_PORTS);
    }

    /** Returns a client bootstrap on {@code loop}. Host names are resolved off the loops, for each connection. */
    public Bootstrap dialling(EventLoop loop) {
        return new Bootstrap()
                .group(loop)
                .channel(EPOLL ? EpollSocketChannel.class : NioSocketChannel.class)
                .resolver(names);
    }

    /** Runs {@code task} on every loop, for example to check that they are responsive, or to stall them. */
    public void onEach(Runnable task) {
        loops.forEach(loop -> loop.execute(task));
    }

    /** Waits up to 5 s for all previously submitted tasks to finish. Must not be called on a loop. */
    public void settle() {
        StreamSupport.stream(loops.spliterator(), false)
                .map(loop -> loop.submit(() -> {}))
                .toList()
                .forEach(done -> done.awaitUninterruptibly(END_SECONDS, TimeUnit.SECONDS));
    }

    /** Runs the submitted tasks, closes the remaining connections and stops the threads. */
    @Override
    public void close() {
        loops.shutdownGracefully(0, END_SECONDS, TimeUnit.SECONDS).awaitUninterruptibly();
        names.close();
    }
}
