package io.raftmq.broker.net;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ForwardRequest;
import io.raftmq.client.wire.proto.HandshakeRequest;
import io.raftmq.store.EventLoops;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/** This node's requests to other nodes, by their client endpoints. Thread-safe. */
public final class PeerLinks implements AutoCloseable {
    /** A client id that begins so belongs to a node. */
    public static final String NODE_CLIENT_ID = "raftmq-node-";

    private final EventLoops loops;
    private final PortTls tls;
    private final HandshakeRequest introduction;
    private final NodeLogin login;
    private volatile String clusterId = "";
    private final Map<Key, PeerLink> links = new ConcurrentHashMap<>();

    /** Links without a login. */
    public PeerLinks(int nodeId, PortTls tls, EventLoops loops) {
        this(nodeId, tls, loops, NodeLogin.NONE);
    }

    /**
     * Connects when it is first asked for something.
     *
     * @param tls how connections are guarded; stays the caller's
     * @param loops the threads that read and write; they stay the caller's
     * @param login begins each connection
     */
    public PeerLinks(int nodeId, PortTls tls, EventLoops loops, NodeLogin login) {
        this.loops = loops;
        this.tls = tls;
        this.login = login;
        this.introduction = HandshakeRequest.newBuilder()
                .setClientId(NODE_CLIENT_ID + nodeId)
                .setSoftware("raftmq-broker")
                .build();
    }

    /** Connections made from now on name this node's cluster. */
    public void joined(String cluster) {
        clusterId = cluster;
    }

    /** The number of event loops that the links are spread over. */
    public int loopCount() {
        return loops.all().size();
    }

    /** The handshake that begins a connection. */
    public HandshakeRequest introduction() {
        return introduction.toBuilder().setClusterId(clusterId).build();
    }

    /**
     * Asks another node.
     *
     * @return its answer, completed on an event loop: continue elsewhere with anything long; or a {@link
     *     PeerFailureException}, at the latest after {@code timeout}
     */
    public <Q extends Message, T extends Message> CompletableFuture<T> call(
            String host, int port, ApiKey<Q, T> api, Q header, Duration timeout) {
        return link(host, port, 0).call(api, header, api.response(), timeout);
    }

    /**
     * As {@link #call}, with a payload in both directions.
     *
     * @param link which of the connections to that node to use, from 1; requests on one connection arrive in order
     */
    public <Q extends Message, T extends Message> CompletableFuture<Response<T>> exchange(
            String host, int port, int link, ApiKey<Q, T> api, Q header, ByteBuffer payload, Duration timeout) {
        return link(host, port, link).exchange(api, header, payload, api.response(), timeout);
    }

    /** As {@link #exchange} for FORWARD, whose response is that of the request inside. */
    public <T extends Message> CompletableFuture<Response<T>> forward(
            String host,
            int port,
            int link,
            ApiKey<?, T> inner,
            ForwardRequest header,
            ByteBuffer payload,
            Duration timeout) {
        return link(host, port, link).exchange(ApiKey.FORWARD, header, payload, inner.response(), timeout);
    }

    private PeerLink link(String host, int port, int number) {
        return links.computeIfAbsent(
                new Key(host, port, number),
                // The host name is resolved each time the link connects.
                key -> new PeerLink(
                        InetSocketAddress.createUnresolved(host, port), tls, loops, this::introduction, login));
    }

    private record Key(String host, int port, int number) {}

    @Override
    public void close() {
        links.values().forEach(PeerLink::close);
    }
}
