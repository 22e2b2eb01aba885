package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.request.audit.AuditLog;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ListAuditRequest;
import io.raftmq.client.wire.proto.ListAuditResponse;
import io.raftmq.meta.model.Node;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** LIST_AUDIT: a page of the audit log, merged from all nodes that respond. */
public final class ListAuditHandler implements ApiHandler<ListAuditRequest> {
    private static final Duration WAIT = Duration.ofSeconds(2);

    private final NodeServices services;
    private final AuditLog log;

    public ListAuditHandler(NodeServices services, AuditLog log) {
        this.services = services;
        this.log = log;
    }

    @Override
    public void handle(Call call, ListAuditRequest request) {
        ListAuditResponse own = log.page(request.getBeforeUs());
        if (request.getThisNodeOnly()) {
            call.answer(own);
            return;
        }
        List<CompletableFuture<ListAuditResponse>> asked = services.meta().image().nodes().values().stream()
                .map(node -> node.id() == services.config().nodeId()
                        ? CompletableFuture.completedFuture(own)
                        : ask(node, request))
                .toList();
        var unused = CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> {
                    List<ListAuditResponse> pages =
                            asked.stream().map(CompletableFuture::join).toList();
                    ListAuditResponse.Builder merged = AuditLog.merge(pages);
                    pages.forEach(page -> merged.addAllMissingNodes(page.getMissingNodesList()));
                    call.answer(merged.build());
                });
    }

    private CompletableFuture<ListAuditResponse> ask(Node node, ListAuditRequest request) {
        ListAuditResponse missing =
                ListAuditResponse.newBuilder().addMissingNodes(node.id()).build();
        if (node.client().port() == 0
                || (!node.alive() && services.meta().image().isStandby(node.id()))) {
            return CompletableFuture.completedFuture(missing);
        }
        return services.links()
                .call(
                        node.client().host(),
                        node.client().port(),
                        ApiKey.LIST_AUDIT,
                        request.toBuilder().setThisNodeOnly(true).build(),
                        WAIT)
                .exceptionally(unreachable -> missing);
    }
}
