package io.raftmq.broker.net;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.timeout.IdleStateHandler;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ResponseMemory;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.config.TrustedProxies;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.FrameDecoder;
import io.raftmq.client.wire.FrameEncoder;
import io.raftmq.client.wire.OutboundFrame;
import io.raftmq.client.wire.proto.ClientInfo;
import io.raftmq.meta.limit.Limit;
import io.raftmq.meta.limit.LimitUsage;
import io.raftmq.store.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** The client port: listens, bounds connections and frames, and hands requests on. Thread-safe. */
public final class WireServer implements AutoCloseable {
    static final AttributeKey<Connection> CONNECTION = AttributeKey.valueOf("raftmq.connection");
    private static final int BACKLOG = 1_024;
    private static final WriteBufferWaterMark WATER_MARK = new WriteBufferWaterMark(512 << 10, 1 << 20);

    private final BrokerConfig.Net settings;
    private final PortTls tls;
    private final ProxyProtocol proxies;
    private final Map<String, PortTls> namedTls = new ConcurrentHashMap<>();
    private final ConnectionLimits limits;
    private final RequestMemory memory;
    private final ResponseMemory responses = new ResponseMemory();
    private final Serving serving = new Serving();
    private final ProcessPauses pauses;
    private final ArrivalRoom arrivals;
    private final NetCounters counters = new NetCounters();
    private final ChannelGroup connections = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE);
    private final AnswerEncoder answers = new AnswerEncoder();
    private final FrameEncoder frames = new FrameEncoder();
    private final EventLoops loops;
    private final List<PortListener> others = new CopyOnWriteArrayList<>();
    private final Channel listener;

    /**
     * Listens from now on.
     *
     * @param port 0 takes a free one
     * @param tls stays the caller's
     * @param loops the threads that read and write; they stay the caller's
     * @throws IOException if the port cannot be bound
     */
    public WireServer(
            String host, int port, BrokerConfig.Net settings, PortTls tls, EventLoops loops, RequestHandler handler)
            throws IOException {
        this(host, port, settings, tls, TrustedProxies.NONE, loops, handler);
    }

    /** The same, behind load balancers. */
    public WireServer(
            String host,
            int port,
            BrokerConfig.Net settings,
            PortTls tls,
            TrustedProxies trusted,
            EventLoops loops,
            RequestHandler handler)
            throws IOException {
        this.proxies = new ProxyProtocol(trusted);
        this.settings = settings;
        this.tls = tls;

        this.limits = new ConnectionLimits(settings.maxConnections(), settings.maxConnectionsPerAddress());
        this.memory = new RequestMemory(settings.maxRequestMemory());
        this.arrivals = new ArrivalRoom(memory.bound(), System::nanoTime);
        this.loops = loops;
        this.pauses = new ProcessPauses(loops);
        this.listener = bind(host, port, "client.port", true, channel -> accept(channel, tls, handler));
    }

    /**
     * Binds a port for another protocol. It is closed with this server at the latest.
     *
     * @param setting names the port in the error message
     * @throws IOException if the port cannot be bound
     */
    public PortListener listen(String host, int port, String setting, Protocol protocol) throws IOException {
        return listen("", host, port, setting, protocol);
    }

    /**
     * Binds the client port of a named listener. It shares this server's limits, and is closed with it.
     *
     * @param listenerTls stays the caller's
     * @return the bound port
     */
    public int listen(Listener named, PortTls listenerTls, RequestHandler handler) throws IOException {
        PortListener.Binder binder = number -> bind(
                named.host(),
                number,
                named.key(Setting.CLIENT_PORT),
                true,
                channel -> accept(channel, listenerTls, handler));
        PortListener port = new PortListener(binder, named.client().port(), connections);
        others.add(port);
        namedTls.put(named.name(), listenerTls);
        return port.port();
    }

    /** Binds a port for another protocol, with the TLS settings of a listener; an empty name is the default listener. */
    public PortListener listen(String listenerName, String host, int port, String setting, Protocol protocol)
            throws IOException {
        PortTls portTls = listenerName.isEmpty() ? tls : Objects.requireNonNull(namedTls.get(listenerName));
        ChannelGroup group = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);
        PortListener other = new PortListener(
                number -> bind(host, number, setting, false, channel -> accept(channel, portTls, group, protocol)),
                port,
                group);
        others.add(other);
        return other;
    }

    /** Counts a connection of a protocol that has its own listener until it closes. Returns false if it exceeds a limit. */
    public boolean admit(Channel channel, InetAddress address) {
        if (!limits.admit(address, any -> false).granted()) {
            counters.refused.increment();
            return false;
        }
        channel.closeFuture().addListener(closed -> limits.leave(address));
        return true;
    }

    public ProxyProtocol proxies() {
        return proxies;
    }

    public PortTls tls() {
        return tls;
    }

    /** The port it listens on. */
    public int port() {
        return ((InetSocketAddress) listener.localAddress()).getPort();
    }

    /** Changes the limits for new connections; open ones stay. */
    public void limitConnections(int total, int perAddress) {
        limits.change(total, perAddress);
    }

    public void measure(LimitUsage usage) {
        limits.measure(usage);
        usage.add(Limit.REQUEST_MEMORY, memory.used(), memory.bound());
        usage.add(Limit.RESPONSE_MEMORY, responses().used(), responses().limit());
    }

    /** Connections open now. */
    public int openConnections() {
        return limits.open();
    }

    /** The connections of native clients, without those of other nodes. */
    public List<ClientInfo> clients() {
        return connections.stream()
                .map(channel -> channel.attr(CONNECTION).get())
                .filter(connection -> connection != null && !connection.isFromNode())
                .map(Connection::describe)
                .toList();
    }

    /** Bytes of requests that wait for their answers. */
    public long requestBytes() {
        return memory.used();
    }

    /** The limit that the requests of all protocols share. */
    public RequestMemory memory() {
        return memory;
    }

    /** The budget that the responses of all protocols share. */
    public ResponseMemory responses() {
        return responses;
    }

    /** Opens a connection's account with that budget. The connection is closed if its unread responses keep others waiting. */
    public Recipient recipient(Channel channel, int copies) {
        return StalledReaderCloser.watch(channel, new Recipient(responses, copies));
    }

    public ProcessPauses pauses() {
        return pauses;
    }

    public Serving serving() {
        return serving;
    }

    public NetCounters counters() {
        return counters;
    }

    /** Stops listening; open connections go on. */
    public void stopListening() {
        listener.close().syncUninterruptibly();
    }

    /** Stops listening and closes every connection. */
    @Override
    public void close() {
        stopListening();
        others.forEach(PortListener::close);
        connections.close().awaitUninterruptibly();
    }

    private Channel bind(String host, int port, String setting, boolean acceptNow, Consumer<SocketChannel> accept)
            throws IOException {
        InetSocketAddress address = new InetSocketAddress(host, port);
        var bound = loops.listening(address)
                .option(ChannelOption.SO_BACKLOG, BACKLOG)
                .option(ChannelOption.SO_REUSEADDR, true)
                .option(ChannelOption.AUTO_READ, acceptNow)
                .childOption(ChannelOption.TCP_NODELAY, true)
                .childOption(ChannelOption.SO_KEEPALIVE, true)
                .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .childOption(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
                .childHandler(new ChannelInitializer<SocketChannel>() {
                    @Override
                    protected void initChannel(SocketChannel channel) {
                        proxies.identify(channel, () -> accept.accept(channel));
                    }
                })
                .bind(address)
                .awaitUninterruptibly();
        if (!bound.isSuccess()) {
            throw new IOException(
                    "cannot listen on " + host + ":" + port + " (" + setting + "): "
                            + bound.cause().getMessage(),
                    bound.cause());
        }
        return bound.channel();
    }

    private void accept(SocketChannel channel, PortTls tls, RequestHandler handler) {
        InetSocketAddress remote = (InetSocketAddress) ProxyProtocol.remoteAddress(channel);
        if (remote == null) { // it was gone before it could be served
            channel.close();
            return;
        }
        tls.guardTaken(channel.pipeline());
        channel.pipeline().addLast(answers, frames, new BatchedFlush());
        InetAddress address = remote.getAddress();
        ConnectionLimits.Admission admission = limits.admit(address, handler::isNode);
        if (!admission.granted()) {
            counters.refused.increment();
            if (tls.isOn()) { // a plain answer would tell a client of TLS that there is none here
                channel.close();
                return;
            }
            OutboundFrame refusal =
                    OutboundFrame.failure(0, 0, Failures.of(ErrorCode.BUSY, admission.refusal(), 1_000));
            // Only once the pipeline is complete is the channel open for writing.
            channel.eventLoop().execute(() -> channel.writeAndFlush(refusal).addListener(ChannelFutureListener.CLOSE));
            return;
        }
        serve(
                channel,
                address,
                connections,
                handler,
                (admitted, connection, arrival) -> admitted.pipeline()
                        .addLast(
                                new FrameDecoder(settings.maxFrameBytes(), arrival),
                                new ConnectionHandler(handler, connection, counters, pauses)));
    }

    private void accept(SocketChannel channel, PortTls tls, ChannelGroup group, Protocol protocol) {
        InetSocketAddress remote = (InetSocketAddress) ProxyProtocol.remoteAddress(channel);
        // The connections that are reserved for nodes are of no use to another protocol.
        if (remote == null
                || !limits.admit(remote.getAddress(), address -> false).granted()) {
            counters.refused.increment();
            channel.close();
            return;
        }
        tls.offerWithTls12(channel.pipeline());
        serve(channel, remote.getAddress(), group, Call::abandon, protocol);
    }

    /** @param logins tells whether the connection has yet to log in before it may send large frames */
    private void serve(
            SocketChannel channel, InetAddress address, ChannelGroup group, RequestHandler logins, Protocol protocol) {
        channel.closeFuture().addListener(closed -> limits.leave(address));
        group.add(channel);
        Connection connection = new Connection(
                channel, address, memory, responses, settings.maxInFlight(), settings.maxInFlightBytes());
        channel.attr(CONNECTION).set(connection);
        logins.opened(connection);
        Arrival arrival = new Arrival(connection, logins, arrivals);
        channel.closeFuture().addListener(closed -> arrival.ended());
        long idle = settings.idleClose().toMillis();
        channel.pipeline()
                .addLast(
                        new IdleStateHandler(true, idle, idle, 0, TimeUnit.MILLISECONDS),
                        new IdleCloser(connection, counters));
        protocol.install(channel, connection, arrival);
    }
}
