package io.raftmq.broker.request.session;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.cluster.identity.Identity;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.proto.DirectoryInfo;
import io.raftmq.client.wire.proto.InquireRequest;
import io.raftmq.client.wire.proto.InquireResponse;
import java.util.function.Supplier;

/** INQUIRE: tells a node that is not part of a cluster yet who this one is, and who founded its cluster. */
final class InquireHandler implements ApiHandler<InquireRequest> {
    private final Supplier<Identity> identity;

    InquireHandler(Supplier<Identity> identity) {
        this.identity = identity;
    }

    @Override
    public void handle(Call call, InquireRequest request) {
        Identity own = identity.get();
        InquireResponse.Builder answer = InquireResponse.newBuilder()
                .setFormed(own.isMember())
                .setClusterId(own.clusterId())
                .setDirectory(own.directory().toString())
                .setNodeId(own.nodeId());
        own.founders()
                .forEach(founder -> answer.addMembers(DirectoryInfo.newBuilder()
                        .setNodeId(founder.nodeId())
                        .setDirectory(founder.directory().toString())));
        call.answer(answer.build());
    }
}
