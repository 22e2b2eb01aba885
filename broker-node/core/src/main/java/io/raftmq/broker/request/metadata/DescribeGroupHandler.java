package io.raftmq.broker.request.metadata;

import io.raftmq.broker.access.Access;
import io.raftmq.broker.access.Principal;
import io.raftmq.broker.access.Rights;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.metrics.HiddenRefusals;
import io.raftmq.broker.metrics.Refusal;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.client.wire.proto.DescribeGroupRequest;
import io.raftmq.client.wire.proto.DescribeGroupResponse;
import io.raftmq.meta.model.MetadataImage;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** DESCRIBE_GROUP: sets apart the former topics that the caller has no grant for. */
final class DescribeGroupHandler implements ApiHandler<DescribeGroupRequest> {
    private final MetadataGroupHandler<DescribeGroupRequest> metadataGroup;
    private final Supplier<MetadataImage> image;
    private final HiddenRefusals refusals;

    DescribeGroupHandler(
            MetadataGroupHandler<DescribeGroupRequest> metadataGroup,
            Supplier<MetadataImage> image,
            HiddenRefusals refusals) {
        this.metadataGroup = metadataGroup;
        this.image = image;
        this.refusals = refusals;
    }

    @Override
    public void handle(Call call, DescribeGroupRequest request) {
        Principal user = call.caller().session().principal();
        metadataGroup.handle(call, request, answer -> withDenied((DescribeGroupResponse) answer, user, request));
    }

    private DescribeGroupResponse withDenied(
            DescribeGroupResponse group, @Nullable Principal user, DescribeGroupRequest request) {
        MetadataImage now = image.get();
        List<String> former = group.getFormerTopicsList().stream()
                .filter(topic -> now.topic(topic).isPresent())
                .toList();
        List<String> denied = Access.unreadable(former, user, now);
        if (user != null && request.getForDeadLetters() && !denied.isEmpty()) {
            refusals.report(Refusal.ofFormerTopics(group.getGroup(), group.getGroup(), user.name(), denied));
        }
        Rights rights = user == null ? null : user.in(now);
        boolean observer = rights != null && rights.isObserver() && !request.getForDeadLetters();
        return group.toBuilder()
                .clearFormerTopics()
                .addAllFormerTopics(former.stream()
                        .filter(topic -> observer || !denied.contains(topic))
                        .toList())
                .addAllDeniedTopics(observer ? List.of() : denied)
                .build();
    }
}
