package io.raftmq.store.transport.net;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.OptionalSslHandler;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * How nodes show each other that they belong to the cluster: TLS 1.3 with a certificate on both sides. Whoever has one that the
 * cluster's authority signed is a node; the names in it do not count, since a node may come back under another address.
 */
public final class NodeTls {
    /** What is done about connections without TLS. A running cluster is taken from one to the next, node by node. */
    public enum Mode {
        /** All are without. */
        OFF,
        /** Taken with and without, made without. */
        ACCEPT,
        /** Taken with and without, made with. */
        PREFER,
        /** All are with. */
        REQUIRE
    }

    /** No TLS. */
    public static final NodeTls OFF = new NodeTls(Mode.OFF, null, null);

    private static final String PROTOCOL = "TLSv1.3";
    /** How long a connection that is closed may take to say so: a frozen node takes nothing any more. */
    private static final int GOODBYE_MILLIS = 100;

    private final Mode mode;
    private volatile @Nullable SslContext taken;
    private volatile @Nullable SslContext made;

    private NodeTls(Mode mode, @Nullable SslContext taken, @Nullable SslContext made) {
        this.mode = mode;
        this.taken = taken;
        this.made = made;
    }

    /**
     * Reads the files, all of them PEM.
     *
     * @param certificate this node's certificate, and those between it and the authority if there are any
     * @param key its private key, PKCS #8 and not encrypted
     * @param authority the certificates whose signature makes a node
     * @throws IOException naming the file that cannot be used, and why
     */
    public static NodeTls of(Mode mode, Path certificate, Path key, Path authority) throws IOException {
        if (mode == Mode.OFF) {
            return OFF;
        }
        for (Path file : new Path[] {certificate, key, authority}) {
            if (!Files.isReadable(file)) {
                throw new IOException("TLS between nodes needs the file '" + file + "', which cannot be read");
            }
        }
        try {
            SslContextBuilder taken = SslContextBuilder.forServer(certificate.toFile(), key.toFile())
                    .clientAuth(ClientAuth.REQUIRE);
            SslContextBuilder made = SslContextBuilder.forClient()
                    .keyManager(certificate.toFile(), key.toFile())
                    .endpointIdentificationAlgorithm(null);
            return new NodeTls(
                    mode, build(taken.trustManager(authority.toFile())), build(made.trustManager(authority.toFile())));
        } catch (SSLException | IllegalArgumentException unusable) {
            throw new IOException(
                    "TLS between nodes cannot use " + certificate + ", " + key + " and " + authority
                            + " (PEM certificates, and a PKCS #8 key that is not encrypted): " + unusable.getMessage(),
                    unusable);
        }
    }

    /** As {@link #of(Mode, Path, Path, Path)}, for a caller that has read the files. */
    public static NodeTls of(Mode mode, X509Certificate[] chain, PrivateKey key, X509Certificate[] authorities)
            throws SSLException {
        if (mode == Mode.OFF) {
            return OFF;
        }
        SslContextBuilder taken = SslContextBuilder.forServer(key, chain).clientAuth(ClientAuth.REQUIRE);
        SslContextBuilder made =
                SslContextBuilder.forClient().keyManager(key, chain).endpointIdentificationAlgorithm(null);
        return new NodeTls(mode, build(taken.trustManager(authorities)), build(made.trustManager(authorities)));
    }

    /** New connections use the certificates of {@code renewed}; open ones stay. Thread-safe. */
    public void renew(NodeTls renewed) {
        if (renewed.mode != mode) {
            throw new IllegalArgumentException("the TLS mode cannot change from " + mode + " to " + renewed.mode);
        }
        taken = renewed.taken;
        made = renewed.made;
    }

    private static SslContext build(SslContextBuilder builder) throws SSLException {
        return builder.sslProvider(SslProvider.JDK).protocols(PROTOCOL).build();
    }

    /**
     * Guards a connection that another made.
     *
     * @param handshakes does the arithmetic of strangers' handshakes, which the event loops' partitions need not wait for
     * @param patience how long a handshake may take
     */
    void guardTaken(ChannelPipeline pipeline, Executor handshakes, Duration patience) {
        if (taken != null) {
            pipeline.addLast(
                    mode == Mode.REQUIRE
                            ? handler(taken, handshakes, patience)
                            : eitherWay(taken, handshakes, patience));
        }
    }

    /** Guards a connection that this node makes. */
    void guardMade(ChannelPipeline pipeline, Duration patience) {
        if (made != null && mode != Mode.ACCEPT) {
            pipeline.addLast(handler(made, ImmediateExecutor.INSTANCE, patience));
        }
    }

    private static SslHandler handler(SslContext context, Executor handshakes, Duration patience) {
        SslHandler handler = context.newHandler(Sockets.ALLOCATOR, handshakes);
        handler.setHandshakeTimeoutMillis(patience.toMillis());
        handler.setCloseNotifyFlushTimeoutMillis(GOODBYE_MILLIS);
        return handler;
    }

    private static ChannelHandler eitherWay(SslContext context, Executor handshakes, Duration patience) {
        return new OptionalSslHandler(context) {
            @Override
            protected SslHandler newSslHandler(ChannelHandlerContext unused, SslContext sameContext) {
                return handler(sameContext, handshakes, patience);
            }
        };
    }
}
