package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Copies a backup's archived chunks to the cluster's tier store, through a node. */
final class ArchiveWriter {
    private static final int PIECE_BYTES = 512 << 10;

    private final BackupCalls cluster;
    private final Backups backups;
    private final RestorePlan plan;
    private final Transfer transfer;

    ArchiveWriter(BackupCalls cluster, Backups backups, RestorePlan plan, Transfer transfer) {
        this.cluster = cluster;
        this.backups = backups;
        this.plan = plan;
        this.transfer = transfer;
    }

    /**
     * Refuses tiered topics unless every running node has a store.
     *
     * @param verify whether the nodes also access it, which makes an unused store the cluster's
     */
    static void requireStore(BackupCalls cluster, List<RestorePlan.Target> topics, boolean verify) {
        if (topics.stream().anyMatch(RestorePlan.Target::isTiered)) {
            cluster.write(
                    cluster.activeNodes().stream().filter(NodeInfo::getAlive).toList(),
                    RestoreReplicaRequest.newBuilder()
                            .setStep(BackupStep.BACKUP_STORE)
                            .setVerifyStore(verify)
                            .build());
        }
    }

    /**
     * Skips the chunks that the store has intact. Returns false if the node has lost the session.
     *
     * @param target names the partition and the session
     */
    boolean write(NodeInfo node, RestoreReplicaRequest target, BackupPartition partition) throws IOException {
        for (BackupChunk chunk : partition.getArchiveList()) {
            backups.renewLock();
            RestoreReplicaRequest.Builder request =
                    target.toBuilder().setStep(BackupStep.BACKUP_ARCHIVE).setChunk(chunk);
            if (!send(node, request).getComplete()
                    && !pieces(node, request, backups.read(plan.manifest(), partition, chunk))) {
                return false;
            }
        }
        return true;
    }

    private boolean pieces(NodeInfo node, RestoreReplicaRequest.Builder request, ByteBuffer object) throws IOException {
        RestoreReplicaResponse response;
        do {
            request.setOffset(object.position())
                    .setData(ByteString.copyFrom(object, Math.min(PIECE_BYTES, object.remaining())));
            response = send(node, request);
            transfer.moved(request.getData().size());
        } while (object.hasRemaining() && !response.getLost());
        return response.getComplete();
    }

    private RestoreReplicaResponse send(NodeInfo node, RestoreReplicaRequest.Builder request) {
        return cluster.write(List.of(node), request.build()).get(0);
    }
}
