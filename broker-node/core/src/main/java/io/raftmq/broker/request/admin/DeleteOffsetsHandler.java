package io.raftmq.broker.request.admin;

import io.raftmq.broker.api.Call;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.request.common.ApiHandler;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.PartitionLookup;
import io.raftmq.client.wire.proto.DeleteOffsetsRequest;
import io.raftmq.client.wire.proto.DeleteOffsetsResponse;
import io.raftmq.meta.model.MetadataImage;
import java.util.Set;
import java.util.function.Supplier;

/** DELETE_OFFSETS: starts deleting the progress of a group that the metadata does not know, and reports whether it is gone. */
final class DeleteOffsetsHandler implements ApiHandler<DeleteOffsetsRequest> {
    private final PartitionLookup partitions;
    private final Supplier<MetadataImage> images;

    DeleteOffsetsHandler(PartitionLookup partitions, Supplier<MetadataImage> images) {
        this.partitions = partitions;
        this.images = images;
    }

    @Override
    public void handle(Call call, DeleteOffsetsRequest request) {
        String group = request.getGroup();
        MetadataImage image = images.get();
        InvalidRequestException.require(
                image.group(group).isEmpty(), "group " + group + " has subscriptions; delete the group instead");
        PartitionRuntime partition = partitions.find(call, request.getTopicUid(), request.getPartition());
        if (partition != null) {
            partition.submitAfterReadBarrier(call, leader -> {
                boolean deleted = !leader.machine().groups().hasStarted(group);
                if (!deleted) {
                    leader.forgetDeletedGroups(image, Set.of(group), () -> {}); // the client asks again
                }
                call.answer(
                        DeleteOffsetsResponse.newBuilder().setDeleted(deleted).build());
            });
        }
    }
}
