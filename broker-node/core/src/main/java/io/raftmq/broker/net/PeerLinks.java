package io.raftmq.broker.net;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import io.raftmq.broker.api.Response;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.MalformedException;
import io.raftmq.client.wire.proto.ForwardRequest;
import io.raftmq.client.wire.proto.HandshakeRequest;
import io.raftmq.client.wire.proto.PingRequest;
import io.raftmq.client.wire.proto.PingResponse;
import io.raftmq.client.wire.proto.RelayRequest;
import io.raftmq.client.wire.proto.RelayResponse;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.store.EventLoops;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * This node's requests to other nodes, by their client endpoints. Those to a node that this one does not reach go through other
 * nodes, if the {@link LinkMatrix} has a path. Thread-safe.
 */
public final class PeerLinks implements AutoCloseable {
    /** A client id that begins so belongs to a node. */
    public static final String NODE_CLIENT_ID = "raftmq-node-";

    private static final int PROBE_LINK = -1;
    private static final int MAX_LINK = 127;

    private final EventLoops loops;
    private final PortTls tls;
    private final HandshakeRequest introduction;
    private final NodeLogin login;
    private volatile String clusterId = "";
    private final Map<Key, PeerLink> links = new ConcurrentHashMap<>();
    private final Map<Endpoint, ForwardExpiry> expiries = new ConcurrentHashMap<>();
    private volatile LinkMatrix matrix = LinkMatrix.EMPTY;
    private volatile Map<Endpoint, Detour> detours = Map.of();

    /** @param path this node, the relays and the destination */
    private record Detour(Endpoint firstRelay, List<Integer> path) {}

    /** @param path of the requests that a relay carries, as far as this node knows it; empty for direct ones */
    private record Key(Endpoint to, int number, List<Integer> path) {}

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
        Endpoint to = new Endpoint(host, port);
        Detour detour = detours.get(to);
        return detour == null
                ? link(to, 0, List.of()).call(api, header, api.response(), timeout)
                : link(detour.firstRelay, 0, detour.path)
                        .call(ApiKey.RELAY, wrap(detour.path, 0, api, header, timeout), api.response(), timeout);
    }

    /**
     * As {@link #call}, with a payload in both directions.
     *
     * @param link which of the connections to that node to use, from 1; requests on one connection arrive in order
     */
    public <Q extends Message, T extends Message> CompletableFuture<Response<T>> exchange(
            String host, int port, int link, ApiKey<Q, T> api, Q header, ByteBuffer payload, Duration timeout) {
        return send(new Endpoint(host, port), link, api, header, payload, api.response(), timeout);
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
        return send(new Endpoint(host, port), link, ApiKey.FORWARD, header, payload, inner.response(), timeout);
    }

    /** As {@link #forward}, but the other node refuses the request if it arrives {@linkplain ForwardExpiry late}. */
    public <T extends Message> CompletableFuture<Response<T>> forwardExpiring(
            Endpoint to,
            int link,
            ApiKey<?, T> inner,
            ForwardRequest.Builder header,
            ByteBuffer payload,
            Duration timeout) {
        ForwardExpiry expiry = expiries.computeIfAbsent(to, node -> new ForwardExpiry());
        ForwardRequest stamped = expiry.stamp(header, ForwardExpiry.clockMs());
        CompletableFuture<Response<T>> sent = forward(to.host(), to.port(), link, inner, stamped, payload, timeout);
        var unused = sent.whenComplete((response, thrown) -> {
            if (thrown == null) {
                expiry.served(stamped, ForwardExpiry.clockMs());
            } else if (thrown instanceof PeerFailureException failed) {
                expiry.failed(stamped, failed.failure(), ForwardExpiry.clockMs());
            }
        });
        return sent;
    }

    private <T> CompletableFuture<Response<T>> send(
            Endpoint to,
            int link,
            ApiKey<?, ?> api,
            Message header,
            ByteBuffer payload,
            Parser<T> answer,
            Duration timeout) {
        Detour detour = detours.get(to);
        return detour == null
                ? link(to, link, List.of()).exchange(api, header, payload, answer, timeout)
                : link(detour.firstRelay, link, detour.path)
                        .exchange(
                                ApiKey.RELAY, wrap(detour.path, link, api, header, timeout), payload, answer, timeout);
    }

    /** One envelope for each relay, the first relay's outermost. */
    private static Message wrap(List<Integer> path, int link, ApiKey<?, ?> api, Message header, Duration timeout) {
        Message wrapped = header;
        for (int next = path.size() - 1; next >= 2; next--) {
            wrapped = RelayRequest.newBuilder()
                    .setApi(next == path.size() - 1 ? api.id() : ApiKey.RELAY.id())
                    .setHeader(wrapped.toByteString())
                    .setFrom(path.get(next - 2))
                    .setTo(path.get(next))
                    .setLink(link)
                    .setTimeoutMs((int) Math.min(Integer.MAX_VALUE, timeout.toMillis()))
                    .build();
        }
        return wrapped;
    }

    /** Sends the request inside a RELAY to the next node. It takes no detour of this node's choice, so it cannot go in circles. */
    public CompletableFuture<Response<RelayResponse>> relay(
            RelayRequest request, ApiKey<?, ?> inner, ByteBuffer payload) {
        LinkMatrix now = matrix;
        LinkMatrix.Member next = now.members().get(request.getTo());
        if (next == null || !now.members().containsKey(request.getFrom())) {
            return CompletableFuture.failedFuture(PeerFailureException.unreachable("node " + now.self()
                    + " cannot relay from node " + request.getFrom() + " to node " + request.getTo()
                    + ": it does not know both"));
        }
        RelayResponse header; // a message without fields keeps any header as it is
        try {
            header = RelayResponse.parseFrom(request.getHeader());
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedException("the relayed header of " + inner + " cannot be parsed: " + e.getMessage());
        }
        return link(
                        next.client(),
                        request.getLink() & MAX_LINK,
                        List.of(request.getFrom(), now.self(), request.getTo()))
                .exchange(inner, header, payload, RelayResponse.parser(), Duration.ofMillis(request.getTimeoutMs()));
    }

    /**
     * Whether a node answers directly, be it with a refusal. The probe has its own connection, so that load does not hold it up.
     * If the node is silent, the idle connections to it are closed: a lost host closes none, and its node may return at another address.
     */
    public CompletableFuture<Boolean> probe(Endpoint to, Duration timeout) {
        return link(to, PROBE_LINK, List.of())
                .call(ApiKey.PING, PingRequest.getDefaultInstance(), PingResponse.parser(), timeout)
                .handle((response, thrown) -> {
                    boolean silent =
                            thrown != null && PeerFailureException.of(thrown).isSilence();
                    if (silent) {
                        closeIdleLinks(to);
                    }
                    return !silent;
                });
    }

    private void closeIdleLinks(Endpoint to) {
        links.forEach((key, link) -> {
            if (key.to.equals(to)) {
                link.closeIfIdle();
            }
        });
    }

    /** Which node reaches which, as last {@linkplain #follow set}. */
    public LinkMatrix matrix() {
        return matrix;
    }

    /** Routes by this matrix from now on. Requests that wait on a path that is given up fail, so that they can be retried. One thread. */
    public void follow(LinkMatrix next) {
        if (next.equals(matrix)) {
            return;
        }
        Map<Endpoint, Detour> found = new HashMap<>();
        next.members().forEach((id, member) -> {
            List<Integer> hops = next.detour(id);
            if (!hops.isEmpty()) {
                Endpoint first =
                        Objects.requireNonNull(next.members().get(hops.get(0))).client();
                found.put(
                        member.client(),
                        new Detour(
                                first,
                                Stream.concat(Stream.of(next.self()), hops.stream())
                                        .toList()));
            }
        });
        matrix = next;
        detours = found;
        links.forEach((key, link) -> {
            if (key.path.isEmpty() ? key.number != PROBE_LINK && found.containsKey(key.to) : !next.isIntact(key.path)) {
                link.close();
            }
        });
    }

    private PeerLink link(Endpoint to, int number, List<Integer> path) {
        return links.computeIfAbsent(
                new Key(to, number, path),
                // The host name is resolved each time the link connects.
                key -> new PeerLink(
                        InetSocketAddress.createUnresolved(to.host(), to.port()),
                        tls,
                        loops,
                        this::introduction,
                        login));
    }

    @Override
    public void close() {
        links.values().forEach(PeerLink::close);
    }
}
