package io.raftmq.broker.gateway.common;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.CallFailedException;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.GatewayRequest;
import io.raftmq.client.wire.proto.GatewayResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Requests between the gateways of a cluster's nodes. Thread-safe. */
public final class GatewayPeers {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayPeers.class);

    private final PeerLinks links;
    private final Supplier<MetadataImage> image;
    private final Map<GatewayRequest.KindCase, Function<GatewayRequest, CompletableFuture<GatewayResponse>>> handlers =
            new ConcurrentHashMap<>();

    public GatewayPeers(PeerLinks links, Supplier<MetadataImage> image) {
        this.links = links;
        this.image = image;
    }

    /** @param handler runs on an event loop */
    public void register(
            GatewayRequest.KindCase kind, Function<GatewayRequest, CompletableFuture<GatewayResponse>> handler) {
        handlers.put(kind, handler);
    }

    /** Serves the GATEWAY API. */
    public void handle(Call call, GatewayRequest request) {
        var handler = handlers.get(request.getKindCase());
        if (handler == null) {
            call.fail(ErrorCode.UNKNOWN_API, "this node runs no gateway that serves the request");
            return;
        }
        var unused = handler.apply(request).whenComplete((response, thrown) -> {
            if (thrown == null) {
                call.answer(response);
            } else if (Futures.cause(thrown) instanceof CallFailedException failed) {
                call.fail(failed.failure());
            } else {
                LOG.error("{}: internal error", call, thrown);
                call.failForFault();
            }
        });
    }

    /** Serves a request on this node, as if another had sent it. */
    public CompletableFuture<GatewayResponse> callHere(GatewayRequest request) {
        return Objects.requireNonNull(handlers.get(request.getKindCase())).apply(request);
    }

    /** Sends a request to another node. Completed on any event loop; fails with {@link CallFailedException}. */
    public CompletableFuture<GatewayResponse> call(int nodeId, GatewayRequest request, Duration timeout) {
        Node node = image.get().node(nodeId).orElse(null);
        if (node == null || node.client().port() == 0) {
            return CompletableFuture.failedFuture(
                    new CallFailedException(ErrorCode.NOT_READY, "the address of node " + nodeId + " is not known"));
        }
        return links.call(node.client().host(), node.client().port(), ApiKey.GATEWAY, request, timeout)
                .exceptionally(thrown -> {
                    throw Futures.cause(thrown) instanceof PeerFailureException failed
                            ? new CallFailedException(failed.failure())
                            : Futures.rethrow(thrown);
                });
    }
}
