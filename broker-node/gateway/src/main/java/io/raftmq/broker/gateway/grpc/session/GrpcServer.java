package io.raftmq.broker.gateway.grpc.session;

import io.grpc.Codec;
import io.grpc.DecompressorRegistry;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.InternalNettyServerBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.ChannelOption;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.store.EventLoops;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** The listening port. Connections and calls run on the node's event loops. */
public final class GrpcServer implements AutoCloseable {
    private static final int BACKLOG = 1_024;
    private static final int PING_SECONDS = 30;
    private static final int CLOSE_SECONDS = 5;

    private final Server server;
    private final ServerContext context;

    /** @throws IOException if the port cannot be bound */
    public GrpcServer(ServerContext context, Methods methods, int port) throws IOException {
        this.context = context;
        BrokerConfig config = context.node().config();
        EventLoops loops = context.node().loops();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(config.listenHost(), port))
                .channelFactory(loops::newClientListener)
                .bossEventLoopGroup(loops.next())
                .workerEventLoopGroup(loops.next().parent())
                .directExecutor()
                .withOption(ChannelOption.SO_BACKLOG, BACKLOG)
                .withOption(ChannelOption.SO_REUSEADDR, true)
                .withChildOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .protocolNegotiator(new Negotiator(context))
                .flowControlWindow(Rpc.WINDOW_BYTES)
                .maxConcurrentCallsPerConnection(config.net().maxInFlight())
                .maxInboundMessageSize(config.net().maxFrameBytes())
                .maxConnectionIdle(config.net().idleClose().toMillis(), TimeUnit.MILLISECONDS)
                .keepAliveTime(PING_SECONDS, TimeUnit.SECONDS)
                .keepAliveTimeout(PING_SECONDS, TimeUnit.SECONDS)
                .permitKeepAliveTime(1, TimeUnit.SECONDS)
                .permitKeepAliveWithoutCalls(true)
                // Decompression would run on the event loop and outside the request memory.
                .decompressorRegistry(DecompressorRegistry.emptyInstance().with(Codec.Identity.NONE, false))
                .addStreamTracerFactory(ArrivalTracer.FACTORY);
        InternalNettyServerBuilder.setStatsEnabled(builder, false);
        InternalNettyServerBuilder.setTracingEnabled(builder, false);
        ServerServiceDefinition.Builder service = ServerServiceDefinition.builder(
                Objects.requireNonNull(MethodDescriptor.extractFullServiceName(Methods.MESSAGING)));
        methods.all()
                .forEach((name, method) -> service.addMethod(
                        BytesMarshaller.method(name), (call, headers) -> RpcListener.start(method, call, headers)));
        server = builder.addService(service.build()).build();
        try {
            server.start();
        } catch (IOException e) {
            throw new IOException(
                    "cannot listen on " + config.listenHost() + ":" + port + " (grpc.port): "
                            + Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                    e);
        }
    }

    public int port() {
        return server.getPort();
    }

    /**
     * Stops listening, sends GOAWAY, and ends streams and long polls. Other calls complete, and clients make new ones at their next
     * address. To be repeated until it returns true, which means that all connections have closed.
     */
    public boolean goAway() {
        if (server.isShutdown()) {
            // Not before GOAWAY has left, since the client would repeat them here.
            context.clients().stream().map(Client::connection).distinct().forEach(GrpcConnection::stopWaiting);
        }
        return server.shutdown().isTerminated()
                || context.counters().connections().get() == 0;
    }

    /** Closes every connection; clients move to their next address. */
    @Override
    public void close() {
        try {
            server.shutdownNow().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
