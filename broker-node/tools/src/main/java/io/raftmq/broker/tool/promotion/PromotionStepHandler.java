package io.raftmq.broker.tool.promotion;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.tool.recovery.RemoteSurvivor;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.PromotionStep;
import io.raftmq.client.wire.proto.PromotionStepRequest;
import io.raftmq.client.wire.proto.PromotionStepResponse;
import io.raftmq.meta.model.Endpoint;
import io.raftmq.meta.model.Node;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** PROMOTION_STEP: this node's part in a promotion. */
final class PromotionStepHandler implements ApiHandler<PromotionStepRequest> {
    private final LocalNode self;
    private final NodePause pause;
    private final LongSupplier coordinating;
    private final Executor probes;

    PromotionStepHandler(LocalNode self, NodePause pause, LongSupplier coordinating, Executor probes) {
        this.probes = probes;
        this.self = self;
        this.pause = pause;
        this.coordinating = coordinating;
    }

    @Override
    public void handle(Call call, PromotionStepRequest request) {
        InvalidRequestException.require(!self.site().isEmpty(), "this node has no node.site");
        InvalidRequestException.require(
                request.getStep() != PromotionStep.UNRECOGNIZED,
                "unknown promotion step: run the same release on all nodes");
        PromotionStepResponse.Builder state = pause.step(request);
        if (request.getStep() != PromotionStep.PROMOTION_CHECK) {
            call.answer(state.build());
            return;
        }
        var checked = CompletableFuture.supplyAsync(() -> describe(state), probes);
        for (Endpoint address : mustBeSilent(request)) {
            checked = checked.thenCombine(
                    CompletableFuture.supplyAsync(() -> RemoteSurvivor.answers(address), probes),
                    (response, answers) -> answers ? response.addAnswering(address.toString()) : response);
        }
        var unused = checked.whenComplete((response, thrown) -> {
            if (thrown == null) {
                call.answer(response.build());
            } else {
                call.fail(ErrorCode.NOT_READY, String.valueOf(thrown.getMessage()));
            }
        });
    }

    private PromotionStepResponse.Builder describe(PromotionStepResponse.Builder state) {
        self.files().pending().ifPresent(plan -> state.setPendingClusterId(plan.getClusterId()));
        return state.setNodeId(self.id())
                .setSite(self.site())
                .setStarted(self.files().isStarted())
                .setClusterId(self.directory().identity().clusterId())
                .setCoordinating(coordinating.getAsLong());
    }

    private Set<Endpoint> mustBeSilent(PromotionStepRequest request) {
        Set<Endpoint> addresses = new LinkedHashSet<>();
        for (Node node : self.access().image().nodes().values()) {
            if (self.mustBeSilent(node, request.getLostNodesList())) {
                addresses.add(node.client());
                addresses.add(node.raft());
            }
        }
        request.getAddressesList().forEach(address -> addresses.add(Endpoint.parse(address)));
        return addresses;
    }
}
