package io.raftmq.broker.request.metadata;

import com.google.protobuf.Message;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.cluster.MetaApi;
import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.request.common.ApiHandler;
import java.util.concurrent.CompletableFuture;

/** The apis that the metadata group answers: here if this node leads it, else through the one that does. */
final class MetadataGroupHandler implements ApiHandler {
    private final MetaApi<?, ?> api;
    private final MetadataForwarder gateway;

    MetadataGroupHandler(MetaApi<?, ?> api, MetadataForwarder gateway) {
        this.api = api;
        this.gateway = gateway;
    }

    @Override
    public void handle(Call call) {
        submit(call, call.header(api.request()));
    }

    /** Answers the call with the result of this request, instead of the call's own. */
    void submit(Call call, Message request) {
        CompletableFuture<Message> result =
                call.caller().isFromNode() ? gateway.callHere(api, request) : gateway.call(api, request);
        result.whenComplete((answer, thrown) -> {
            if (thrown == null) {
                call.answer(answer);
            } else {
                call.fail(gateway.failure(thrown));
            }
        });
    }
}
