package io.raftmq.broker.gateway.grpc.session;

import io.grpc.Metadata;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.api.Recipient;
import io.raftmq.broker.api.ReservedMemory;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.gateway.grpc.codec.StatusException;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.net.RequestMemory;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.threads.Periodic;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** One connection with its calls and clients. Owned by its event loop, except for the memory count. */
final class GrpcConnection {
    private static final Metadata.Key<String> CLIENT_ID = header("x-mq-client-id");
    private static final Metadata.Key<String> LANGUAGE = header("x-mq-language");
    private static final Metadata.Key<String> VERSION = header("x-mq-client-version");
    private static final Metadata.Key<String> NAMESPACE = header("x-mq-namespace");
    private static final Metadata.Key<String> AUTHORIZATION = header("authorization");
    private static final Metadata.Key<String> DATE_TIME = header("x-mq-date-time");
    private static final int LOGIN_SECONDS = 10;
    private static final int MAX_ID_CHARS = 255;
    private static final int MAX_SOFTWARE_CHARS = 100;
    /** More than one occur only behind an HTTP/2 proxy. */
    private static final int MAX_CLIENTS = 256;

    private final ServerContext server;
    private final Channel channel;
    private final InetSocketAddress remote;
    private final BrokerConfig.Net limits;
    private final RequestMemory memory;
    private final Recipient recipient;
    private final Authenticator authenticator;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<Rpc> calls = new HashSet<>();
    private final Map<String, Client> clients = new HashMap<>();
    private boolean encrypted;
    private boolean admitted;
    private int seconds;

    GrpcConnection(ServerContext server, Channel channel, InetSocketAddress remote) {
        this.server = server;
        this.channel = channel;
        this.remote = remote;
        this.limits = server.node().config().net();
        this.memory = server.node().server().memory();
        this.recipient = server.node().server().recipient(channel, Recipient.BINARY_COPIES);
        this.authenticator = new Authenticator(server.node().access(), remote.getAddress(), loop());
        server.counters().connections().incrementAndGet();
        Periodic ticks = Periodic.start(loop(), this::tick, 1, 1, TimeUnit.SECONDS);
        channel.closeFuture().addListener(closed -> {
            ticks.cancel();
            server.counters().connections().decrementAndGet();
            clients.values().forEach(Client::close);
        });
    }

    private static Metadata.Key<String> header(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }

    ServerContext server() {
        return server;
    }

    EventLoop loop() {
        return channel.eventLoop();
    }

    InetSocketAddress remote() {
        return remote;
    }

    ReservedMemory newReservation() {
        return recipient.newReservation();
    }

    void markEncrypted() {
        encrypted = true;
    }

    /** Completes on the event loop with the client that makes the call. */
    CompletableFuture<Client> admit(Rpc rpc, Metadata headers) {
        server.counters().requests().increment();
        calls.add(rpc);
        if (!rpc.chargeOverhead()) {
            return CompletableFuture.failedFuture(Rpc.memoryFull());
        }
        if (!encrypted && server.node().config().clientTls().mode().equals("require")) {
            return CompletableFuture.failedFuture(new StatusException(
                    Code.FORBIDDEN,
                    "this node accepts only TLS connections (client.tls=require); enable SSL in the client"));
        }
        CompletableFuture<Optional<Principal>> user = server.node().access().mode() == Access.Mode.OFF
                ? Authenticator.ANONYMOUS
                : authenticator.authenticate(headers.get(AUTHORIZATION), headers.get(DATE_TIME), rpc::isOpen);
        return user.thenApply(known -> client(headers, known.orElse(null)));
    }

    private Client client(Metadata headers, @Nullable Principal user) {
        admitted = true;
        int level = server.node().api().image().featureLevel();
        if (level < FeatureLevel.INTEGRITY) {
            throw new StatusException(
                    Code.PRECONDITION_FAILED,
                    "gRPC clients need feature level " + FeatureLevel.INTEGRITY + ", and the cluster is at " + level
                            + "; raise it with raftmq cluster alter --feature-level");
        }
        String id = headers.get(CLIENT_ID);
        if (id == null || id.isEmpty() || id.length() > MAX_ID_CHARS) {
            throw new StatusException(
                    Code.CLIENT_ID_REQUIRED,
                    "the header x-mq-client-id must have 1 to " + MAX_ID_CHARS + " characters");
        }
        String key = user == null ? id : user.name() + '\n' + id;
        Client client = clients.get(key);
        if (client != null && client.names().isOutdated()) {
            client.close();
        }
        if (client == null || !client.isOpen()) {
            if (!channel.isActive() || clients.size() >= MAX_CLIENTS) {
                throw new StatusException(
                        Code.TOO_MANY_REQUESTS,
                        "a connection carries at most " + MAX_CLIENTS + " clients; open another");
            }
            String software = (Objects.requireNonNullElse(headers.get(LANGUAGE), "") + " "
                            + Objects.requireNonNullElse(headers.get(VERSION), ""))
                    .strip();
            client = new Client(
                    this,
                    id,
                    software.substring(0, Math.min(software.length(), MAX_SOFTWARE_CHARS)),
                    Objects.requireNonNullElse(headers.get(NAMESPACE), ""),
                    user);
            Client earlier = clients.put(key, client);
            if (earlier != null) {
                client.succeed(earlier);
            }
            server.clients().add(client);
        }
        client.called(user);
        return client;
    }

    void closed(Rpc rpc) {
        calls.remove(rpc);
    }

    /** From any thread. */
    void stopWaiting() {
        loop().execute(() -> List.copyOf(calls).forEach(Rpc::stopWaiting));
    }

    boolean take(long more) {
        boolean fitsNode = memory.take(more);
        return bytes.addAndGet(more) <= limits.maxInFlightBytes() && fitsNode;
    }

    void release(long fewer) {
        memory.release(fewer);
        bytes.addAndGet(-fewer);
    }

    void close() {
        // From the head of the pipeline: the library would wait for the open calls.
        ChannelHandlerContext first = channel.pipeline().firstContext();
        if (first != null) {
            first.close();
        }
    }

    private void tick() {
        long idleSeconds = limits.idleClose().toSeconds();
        boolean stalled = false;
        for (Rpc rpc : calls) {
            stalled |= rpc.countStall() > idleSeconds;
        }
        if (stalled || authenticator.isRevoked() || (!admitted && ++seconds >= LOGIN_SECONDS && isGuarded())) {
            close();
            return;
        }
        List.copyOf(clients.values()).forEach(Client::tick);
        clients.values().removeIf(client -> !client.isOpen() && !client.isShuttingDown());
    }

    /** Otherwise a connection may stay without a call for as long as an idle one. */
    private boolean isGuarded() {
        return server.node().access().mode() == Access.Mode.REQUIRE
                || server.node().config().clientTls().mode().equals("require")
                || seconds > limits.idleClose().toSeconds();
    }
}
