package io.raftmq.broker.net;

import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Listener;
import io.raftmq.broker.config.Setting;
import io.raftmq.client.wire.tls.RenewedIdentity;
import io.raftmq.client.wire.tls.TlsSide;
import io.raftmq.store.threads.IdlePools;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLEngine;
import org.jspecify.annotations.Nullable;

/**
 * TLS on the client port: of connections that are taken there, and of those that this node makes to other nodes' client ports.
 * What is dear in a handshake is done by threads of its own, which leave the loops to the partitions. Thread-safe.
 */
public final class PortTls implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final int IDLE_SECONDS = 10;

    private final @Nullable TlsSide taken;
    private final @Nullable TlsSide made;
    private final boolean required;
    /** A connection has one task in it at a time, so their bound is its bound. */
    private final ThreadPoolExecutor handshakes;
    /** For the few connections to other nodes, which must not wait behind strangers. */
    private final ThreadPoolExecutor nodeHandshakes = threads("node-handshake", 1);

    private PortTls(@Nullable TlsSide taken, @Nullable TlsSide made, boolean required) {
        this.taken = taken;
        this.made = made;
        this.required = required;
        this.handshakes =
                threads("client-handshake", Math.max(1, Runtime.getRuntime().availableProcessors() / 2));
    }

    private static ThreadPoolExecutor threads(String name, int count) {
        return IdlePools.create(name, count, IDLE_SECONDS);
    }

    /**
     * Sets what the JDK has only as system properties. Call it before any use of TLS, and only in a node's own process. A node has
     * one certificate for a port, so it ignores the server name: the JDK would refuse the address list that Go's gRPC client sends.
     */
    public static void configureProcess() {
        System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
        System.getProperties().putIfAbsent("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    }

    /** No TLS. */
    public static PortTls off() {
        return new PortTls(null, null, false);
    }

    /**
     * As the settings say.
     *
     * @throws IOException naming the file that cannot be used, and why
     */
    public static PortTls of(BrokerConfig.ClientTls settings) throws IOException {
        return of(settings, "client.tls", !settings.mode().equals("accept"));
    }

    /** For a named listener, which makes no connections. */
    public static PortTls of(Listener listener) throws IOException {
        return of(listener.tls(), listener.key(Setting.CLIENT_TLS), false);
    }

    private static PortTls of(BrokerConfig.ClientTls settings, String key, boolean calls) throws IOException {
        if (settings.mode().equals("off")) {
            return off();
        }
        try {
            RenewedIdentity node = new RenewedIdentity(settings.certificate(), settings.key());

            return new PortTls(
                    TlsSide.listening(node, settings.clientCertificates() ? settings.trusted() : null),
                    calls ? TlsSide.calling(node, settings.trusted()) : null,
                    settings.mode().equals("require"));
        } catch (IOException e) {
            throw new IOException(key + ": " + e.getMessage(), e);
        }
    }

    /** Whether some who connect speak TLS, so that nothing can be said to them before they have spoken. */
    public boolean isOn() {
        return taken != null;
    }

    /** For RocketMQ's gRPC port, which detects TLS itself. The {@code fallback} is needed, and used, only if TLS is off. */
    public SslHandler newServerHandler(@Nullable SslContext fallback) {
        return taken != null
                ? withTls12(taken.taken(handshakes, PATIENCE))
                : Objects.requireNonNull(fallback).newHandler(PooledByteBufAllocator.DEFAULT, handshakes);
    }

    /** Guards a connection that was taken; costs nothing until its first byte is there. */
    void guardTaken(ChannelPipeline pipeline) {
        detect(pipeline, required, UnaryOperator.identity());
    }

    /** As {@link #guardTaken}, for a protocol that refuses plaintext clients itself. */
    public void offer(ChannelPipeline pipeline) {
        detect(pipeline, false, UnaryOperator.identity());
    }

    /** As {@link #offer}, for RocketMQ's clients, of which the older ones have no TLS 1.3. */
    void offerWithTls12(ChannelPipeline pipeline) {
        detect(pipeline, false, PortTls::withTls12);
    }

    /** Only with forward secrecy and authenticated encryption, as in TLS 1.3. */
    private static SslHandler withTls12(SslHandler handler) {
        SSLEngine engine = handler.engine();
        engine.setEnabledProtocols(new String[] {"TLSv1.3", "TLSv1.2"});
        engine.setEnabledCipherSuites(Arrays.stream(engine.getEnabledCipherSuites())
                .filter(suite -> !suite.contains("_WITH_") || (suite.contains("_ECDHE_") && !suite.contains("_CBC_")))
                .toArray(String[]::new));
        return handler;
    }

    private void detect(ChannelPipeline pipeline, boolean refusePlaintext, UnaryOperator<SslHandler> configure) {
        TlsSide side = taken;
        if (side != null) {
            pipeline.addLast(new FirstByte(() -> configure.apply(side.taken(handshakes, PATIENCE)), refusePlaintext));
        }
    }

    /** Guards a connection to another node. */
    void guardMade(ChannelPipeline pipeline, String host, int port) {
        if (made != null) {
            pipeline.addLast(made.made(host, port, nodeHandshakes, PATIENCE));
        }
    }

    /** Has it told, on the connection's loop, when the connection's other side is known to be who it should be; if ever. */
    static void whenSecure(Channel channel, Runnable then) {
        SslHandler handler = channel.pipeline().get(SslHandler.class);
        if (handler == null) {
            then.run();
        } else {
            // A handshake that fails closes the connection, which has a listener of its own.
            handler.handshakeFuture().addListener(done -> {
                if (done.isSuccess()) {
                    then.run();
                }
            });
        }
    }

    @Override
    public void close() {
        handshakes.shutdown();
        nodeHandshakes.shutdown();
    }
}
