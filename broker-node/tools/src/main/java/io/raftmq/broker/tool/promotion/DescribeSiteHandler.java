package io.raftmq.broker.tool.promotion;

import io.netty.buffer.Unpooled;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.api.Payload;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.tool.recovery.Gzip;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.DescribeSiteRequest;
import io.raftmq.client.wire.proto.DescribeSiteResponse;
import io.raftmq.client.wire.proto.RecoveryPlans;
import io.raftmq.meta.model.Node;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** DESCRIBE_SITE: tells {@code site promote} which addresses to probe, and {@code site salvage} where the history was cut. */
final class DescribeSiteHandler implements ApiHandler<DescribeSiteRequest> {
    private final LocalNode self;
    private final Executor blocking;

    DescribeSiteHandler(LocalNode self, Executor blocking) {
        this.self = self;
        this.blocking = blocking;
    }

    @Override
    public void handle(Call call, DescribeSiteRequest request) {
        DescribeSiteResponse response = describe();
        if (request.getPlansSince().isEmpty()) {
            call.answer(response);
            return;
        }
        var unused = CompletableFuture.supplyAsync(() -> Gzip.pack(plansSince(request.getPlansSince())), blocking)
                .whenComplete((plans, thrown) -> {
                    if (thrown == null) {
                        call.answer(response, Payload.of(List.of(Unpooled.wrappedBuffer(plans))));
                    } else {
                        call.fail(ErrorCode.INTERNAL, String.valueOf(thrown.getMessage()));
                    }
                });
    }

    private DescribeSiteResponse describe() {
        DescribeSiteResponse.Builder response = DescribeSiteResponse.newBuilder()
                .setSite(self.site())
                .setClusterId(self.directory().identity().clusterId());
        for (Node node : self.access().image().nodes().values()) {
            if (self.mustBeSilent(node, List.of())) {
                response.addOtherSite(node.client().toString())
                        .addOtherSite(node.raft().toString());
                node.endpoints().listeners().values().forEach(listener -> response.addOtherSite(listener.toString()));
            }
        }
        return response.build();
    }

    private RecoveryPlans plansSince(String clusterId) {
        return RecoveryPlans.newBuilder()
                .addAllPlans(self.files().finished().stream()
                        .dropWhile(plan -> !plan.getOldClusterId().equals(clusterId))
                        .toList())
                .build();
    }
}
