package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import io.raftmq.client.wire.proto.TopicInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/** Writes partitions of a backup to the nodes that the metadata has placed them on. */
final class ReplicaWriter {
    private static final int PIECE_BYTES = 512 << 10;
    private static final int ATTEMPTS = 5;

    private final BackupCalls cluster;
    private final Backups backups;
    private final RestorePlan plan;
    private final Transfer transfer;
    private final ArchiveWriter archive;

    ReplicaWriter(BackupCalls cluster, Backups backups, RestorePlan plan, Transfer transfer) {
        this.cluster = cluster;
        this.backups = backups;
        this.plan = plan;
        this.transfer = transfer;
        this.archive = new ArchiveWriter(cluster, backups, plan, transfer);
    }

    /** The nodes on which an earlier run has not completed this partition. */
    List<Integer> lacking(TopicInfo topic, int number) {
        Upload probe = new Upload(topic.getUid(), number, 0, nodesOf(topic, number));
        probe.send(probe.request(BackupStep.BACKUP_LOG));
        return probe.nodes.stream().map(NodeInfo::getId).toList();
    }

    private List<NodeInfo> nodesOf(TopicInfo topic, int number) {
        return cluster.nodes().stream()
                .filter(node -> topic.getPartitions(number).getReplicasList().contains(node.getId()))
                .toList();
    }

    /** @param term of a restore in place, else 0 */
    void write(TopicInfo topic, BackupPartition partition, long term) throws IOException {
        int number = partition.getPoint().getPartition();
        String name = "partition " + number + " of topic " + topic.getName();
        List<Integer> replicas = topic.getPartitions(number).getReplicasList();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Upload upload = new Upload(topic.getUid(), number, term, nodesOf(topic, number));
            if (upload.nodes.size() < replicas.size()) {
                throw new IOException("a node of " + name + " was removed: "
                        + (term == 0 ? "delete the topic, and " : "") + "run the restore again");
            }
            try {
                if (upload.all(partition)) {
                    return;
                }
            } catch (RaftMqException e) {
                throw new RaftMqException(
                        e.code(),
                        e.retryable(),
                        false,
                        name + " was not restored: " + e.getMessage() + ". Run the same command again to continue");
            }
        }
        throw new IOException(name + " was interrupted " + ATTEMPTS
                + " times: check that its nodes stay up and that only one restore runs");
    }

    /** One attempt to write a partition to all its nodes at once. Its methods return false if a node has lost the session. */
    private final class Upload {
        /** Those whose replica is not complete. */
        final List<NodeInfo> nodes;

        private final RestoreReplicaRequest template;
        private long offset;

        Upload(long uid, int partition, long term, List<NodeInfo> nodes) {
            this.nodes = new ArrayList<>(nodes);
            this.template = RestoreReplicaRequest.newBuilder()
                    .setTopicUid(uid)
                    .setPartition(partition)
                    .setTerm(term)
                    .setSession(ThreadLocalRandom.current().nextLong())
                    .build();
        }

        boolean all(BackupPartition partition) throws IOException {
            RestoreReplicaRequest.Builder begin =
                    request(BackupStep.BACKUP_BEGIN).setPoint(partition.getPoint());
            if (plan.pausesDeadlines()) {
                begin.setPausedMs(partition.getTimeMs());
                if (partition.hasRewind()) {
                    begin.setRewind(partition.getRewind());
                }
            }
            return archive.write(nodes.get(0), template, partition)
                    && send(begin)
                    && chunks(BackupStep.BACKUP_LOG, partition, partition.getLogList())
                    && chunks(BackupStep.BACKUP_STATE, partition, partition.getStateList())
                    && send(request(BackupStep.BACKUP_END))
                    && nodes.isEmpty();
        }

        private boolean chunks(BackupStep step, BackupPartition partition, List<BackupChunk> chunks)
                throws IOException {
            for (int i = 0; i < chunks.size() && !nodes.isEmpty(); i++) {
                if (!pieces(step, backups.read(plan.manifest(), partition, chunks.get(i)))) {
                    return false;
                }
            }
            return true;
        }

        private boolean pieces(BackupStep step, ByteBuffer body) throws IOException {
            while (body.hasRemaining()) {
                ByteString piece = ByteString.copyFrom(body, Math.min(PIECE_BYTES, body.remaining()));
                if (!send(request(step).setOffset(offset).setData(piece))) {
                    return false;
                }
                offset += piece.size();
                transfer.moved(piece.size());
            }
            return true;
        }

        private RestoreReplicaRequest.Builder request(BackupStep step) {
            return template.toBuilder().setStep(step);
        }

        private boolean send(RestoreReplicaRequest.Builder request) {
            List<RestoreReplicaResponse> responses = cluster.write(nodes, request.build());
            for (int i = responses.size() - 1; i >= 0; i--) {
                if (responses.get(i).getComplete()) {
                    nodes.remove(i);
                }
            }
            return responses.stream().noneMatch(RestoreReplicaResponse::getLost);
        }
    }
}
