package io.raftmq.broker.request.admin;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Failures;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.net.PeerFailureException;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Passes a request that is about one node on to that node. */
final class NodeRelay {
    private final BrokerConfig config;
    private final Supplier<MetadataImage> image;
    private final PeerLinks links;

    NodeRelay(BrokerConfig config, Supplier<MetadataImage> image, PeerLinks links) {
        this.config = config;
        this.image = image;
        this.links = links;
    }

    <Q extends Message, T extends Message> void passOn(Call call, int nodeId, ApiKey<Q, T> api, Q request) {
        Node node = image.get().node(nodeId).orElse(null);
        if (node == null) {
            call.fail(ErrorCode.UNKNOWN_NODE, "the cluster has no node " + nodeId);
            return;
        }
        if (node.client().port() == 0 || call.caller().isFromNode()) {
            call.fail(ErrorCode.NOT_READY, "the address of node " + node.id() + " is not known yet");
            return;
        }
        var unused = links.call(
                        node.client().host(),
                        node.client().port(),
                        api,
                        request,
                        config.limits().requestTimeout())
                .whenComplete((answer, thrown) -> {
                    Throwable cause = thrown instanceof CompletionException ? thrown.getCause() : thrown;
                    if (thrown == null) {
                        call.answer(answer);
                    } else if (cause instanceof PeerFailureException failed) {
                        call.fail(failed.failure());
                    } else {
                        call.fail(Failures.of(ErrorCode.INTERNAL, String.valueOf(cause)));
                    }
                });
    }
}
