package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.RefusalRows;
import io.raftmq.client.wire.proto.ListRefusalsRequest;
import io.raftmq.client.wire.proto.ListRefusalsResponse;
import io.raftmq.client.wire.proto.RefusalInfo;
import io.raftmq.meta.model.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** LIST_REFUSALS: a group's hidden refusals, from all nodes that respond. */
final class ListRefusalsHandler implements ApiHandler<ListRefusalsRequest> {
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_BYTES = 32 << 10;

    private final NodeServices node;

    ListRefusalsHandler(NodeServices node) {
        this.node = node;
    }

    @Override
    public void handle(Call call, ListRefusalsRequest request) {
        List<CompletableFuture<List<RefusalInfo>>> parts = new ArrayList<>();
        parts.add(CompletableFuture.completedFuture(node.counters().refusals().recent(request.getGroup()::equals)));
        for (Node peer : node.meta().image().nodes().values()) {
            if (!request.getLocal()
                    && peer.id() != node.config().nodeId()
                    && peer.client().port() != 0
                    && (peer.alive() || !node.meta().image().isStandby(peer.id()))) {
                parts.add(ask(peer, request.toBuilder().setLocal(true).build()));
            }
        }
        var unused = CompletableFuture.allOf(parts.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    List<RefusalInfo> rows = RefusalRows.merged(parts.stream().flatMap(part -> part.join().stream()));
                    call.answer(ListRefusalsResponse.newBuilder()
                            .addAllRefusals(RefusalRows.fitting(rows, MAX_BYTES))
                            .build());
                });
    }

    /** A node that is down, or of an older release, has nothing to add. */
    private CompletableFuture<List<RefusalInfo>> ask(Node peer, ListRefusalsRequest request) {
        return node.links()
                .call(peer.client().host(), peer.client().port(), ApiKey.LIST_REFUSALS, request, PEER_TIMEOUT)
                .handle((response, thrown) -> thrown == null ? response.getRefusalsList() : List.of());
    }
}
