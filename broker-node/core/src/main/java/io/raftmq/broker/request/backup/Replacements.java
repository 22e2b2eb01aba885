package io.raftmq.broker.request.backup;

import io.raftmq.broker.partition.LoggedBatch;
import io.raftmq.broker.partition.StateSurvey;
import io.raftmq.broker.replica.host.PartitionHost;
import io.raftmq.broker.replica.host.Quarantine;
import io.raftmq.broker.request.common.InvalidRequestException;
import io.raftmq.broker.request.common.NodeServices;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.RestorePartition;
import io.raftmq.client.wire.proto.RestorePartitionStep;
import io.raftmq.client.wire.proto.RestorePrepareResponse;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.PartitionRestore;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.raft.ReplacedReplica;
import java.util.function.Supplier;

/** RESTORE_PREPARE: inspects, stops and erases this node's replica of a partition, each only once the metadata says so. Not thread-safe. */
final class Replacements {
    private final RaftStore store;
    private final PartitionHost host;
    private final Supplier<MetadataImage> image;
    private final ImportSessions imports;
    private final Quarantine quarantine;

    Replacements(RaftStore store, PartitionHost host, NodeServices node, ImportSessions imports) {
        this.store = store;
        this.host = host;
        this.image = node.meta()::image;
        this.quarantine = node.quarantine();
        this.imports = imports;
    }

    RestorePrepareResponse serve(RestorePartition request) {
        GroupId id = new GroupId(request.getTopicUid(), request.getPartition());
        Topic topic = image.get()
                .topic(id.topicUid())
                .filter(known -> id.partition() < known.partitions())
                .orElseThrow(() ->
                        new InvalidRequestException(ErrorCode.NOT_READY, "this node does not know partition " + id));
        ReplacedReplica replica = store.replaced(id);
        if (request.getStep() == RestorePartitionStep.RESTORE_INSPECT) {
            return content(replica, id, false);
        }
        PartitionRestore expected = new PartitionRestore(id.partition(), request.getRun(), request.getTerm());
        if (!topic.partitionRestores().contains(expected)) {
            throw new InvalidRequestException(
                    ErrorCode.NOT_READY, "this node does not know of this restore yet, or another has taken over");
        }
        if (!store.hasRoom()) {
            throw new InvalidRequestException(ErrorCode.DISK_FULL, "the node's disk is full");
        }
        host.stopForRestore(id, request.getTerm() > 0).join();
        if (request.getStep() == RestorePartitionStep.RESTORE_STOP) {
            return content(replica, id, true);
        }
        InvalidRequestException.require(
                request.getStep() == RestorePartitionStep.RESTORE_ERASE && request.getTerm() > 0,
                "the replica has not been given up");
        imports.end(id);
        replica.eraseBefore(request.getTerm());
        return RestorePrepareResponse.getDefaultInstance();
    }

    private RestorePrepareResponse content(ReplacedReplica replica, GroupId id, boolean stopped) {
        boolean unusable = replica.isUnusable() || quarantine.isDamaged(id);
        return RestorePrepareResponse.newBuilder()
                .setUnusable(unusable)
                .setHasMessages(!unusable
                        && (StateSurvey.hasMessages(replica.state())
                                || (stopped
                                        && replica.hasUnapplied(
                                                entry -> !LoggedBatch.in(entry).isEmpty()))))
                .build();
    }
}
