package io.raftmq.broker.request.metadata;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.proto.AlterGroupRequest;

/** ALTER_GROUP: where consumers create no groups, setting a value creates the group even if the value is the default. */
final class AlterGroupHandler implements ApiHandler<AlterGroupRequest> {
    private final ApiHandler<AlterGroupRequest> metadata;
    private final ApiHandler<AlterGroupRequest> spreading;
    private final LiveSettings settings;

    /** @param spreading responds once the other nodes have the change too */
    AlterGroupHandler(
            ApiHandler<AlterGroupRequest> metadata, ApiHandler<AlterGroupRequest> spreading, LiveSettings settings) {
        this.spreading = spreading;
        this.metadata = metadata;
        this.settings = settings;
    }

    @Override
    public void handle(Call call, AlterGroupRequest request) {
        boolean creates =
                !settings.current().autoCreatesGroups() && !request.getChange().hasPaused();
        ApiHandler<AlterGroupRequest> next = request.getChange().hasCanaryProperty() ? spreading : metadata;
        next.handle(call, creates ? request.toBuilder().setDeclare(true).build() : request);
    }
}
