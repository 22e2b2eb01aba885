package io.raftmq.client.cli.backup;

import com.google.protobuf.ByteString;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.client.wire.proto.BackupStep;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.NodeInfo;
import io.raftmq.client.wire.proto.RestoreItems;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreReplicaRequest;
import io.raftmq.client.wire.proto.RestoreReplicaResponse;
import io.raftmq.client.wire.proto.RestoreTopic;
import io.raftmq.client.wire.proto.TopicInfo;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;

/**
 * Carries out a {@link RestorePlan}: creates the topics with their replicas stopped, writes every replica, and then opens the topics.
 * Each step is safe to repeat, so a second run continues an interrupted one.
 */
public final class RestoreRun {
    private static final int PIECE_BYTES = 512 << 10;
    private static final int ATTEMPTS = 5;

    private final BackupCalls cluster;
    private final Backups backups;
    private final RestorePlan plan;
    private final Transfer transfer;

    public RestoreRun(BackupCalls cluster, Backups backups, RestorePlan plan, Transfer transfer) {
        this.cluster = cluster;
        this.backups = backups;
        this.plan = plan;
        this.transfer = transfer;
    }

    /** Returns when every partition has a leader. */
    public void run() throws IOException {
        BackupManifest manifest = plan.manifest();
        Set<String> opened = cluster.metadata().getTopicsList().stream()
                .filter(topic -> !topic.getRestoring())
                .map(BackupTopic::getName)
                .collect(Collectors.toSet());
        if (plan.whole()) {
            cluster.restore(RestoreMetadataRequest.newBuilder().setCluster(manifest.getCluster()));
        }
        List<TopicInfo> created = plan.topics().stream().map(this::create).toList();
        if (plan.whole()) {
            items(manifest.getItemsList());
        }
        transfer.begin(
                "restoring",
                created.stream().mapToInt(TopicInfo::getPartitionsCount).sum());
        for (int i = 0; i < created.size(); i++) {
            for (BackupPartition partition : withEmpty(plan.topics().get(i))) {
                if (!opened.contains(created.get(i).getName())) {
                    write(created.get(i), partition);
                }
                transfer.partitionDone();
            }
        }
        plan.users().forEach(cluster::createUser);
        created.forEach(topic -> cluster.restore(
                RestoreMetadataRequest.newBuilder().setName(topic.getName()).setOpenUid(topic.getUid())));
        created.forEach(cluster::awaitLeaders);
    }

    /** Empty partitions are written too, since they also have to skip numbers. */
    private static BackupPartition[] withEmpty(RestorePlan.Target topic) {
        BackupPartition[] all = new BackupPartition[topic.source().getPartitions()];
        Arrays.setAll(
                all,
                number -> BackupPartition.newBuilder()
                        .setPoint(BackupPoint.newBuilder()
                                .setTopicUid(topic.source().getUid())
                                .setPartition(number)
                                .setFirstIndex(1))
                        .build());
        topic.partitions().forEach(partition -> all[partition.getPoint().getPartition()] = partition);
        return all;
    }

    private TopicInfo create(RestorePlan.Target topic) {
        return cluster.restore(RestoreMetadataRequest.newBuilder()
                        .setName(topic.create().getName())
                        .setCreate(RestoreTopic.newBuilder()
                                .setTopic(topic.create())
                                .setFirstPartitions(topic.source().getFirstPartitions())))
                .getTopic();
    }

    private void items(List<BackupItem> items) {
        RestoreItems.Builder batch = RestoreItems.newBuilder();
        int bytes = 0;
        for (int i = 0; i < items.size(); i++) {
            batch.addItems(items.get(i));
            bytes += items.get(i).getSerializedSize();
            if (bytes >= PIECE_BYTES || i == items.size() - 1) {
                cluster.restore(RestoreMetadataRequest.newBuilder().setItems(batch.build()));
                batch.clear();
                bytes = 0;
            }
        }
    }

    private void write(TopicInfo topic, BackupPartition partition) throws IOException {
        int number = partition.getPoint().getPartition();
        String name = "partition " + number + " of topic " + topic.getName();
        List<Integer> replicas = topic.getPartitions(number).getReplicasList();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            Upload upload = new Upload(
                    topic.getUid(),
                    number,
                    cluster.nodes().stream()
                            .filter(node -> replicas.contains(node.getId()))
                            .toList());
            if (upload.nodes.size() < replicas.size()) {
                throw new IOException(
                        "a node of " + name + " was removed: delete the topic, and run the restore again");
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

        Upload(long uid, int partition, List<NodeInfo> nodes) {
            this.nodes = new ArrayList<>(nodes);
            this.template = RestoreReplicaRequest.newBuilder()
                    .setTopicUid(uid)
                    .setPartition(partition)
                    .setSession(ThreadLocalRandom.current().nextLong())
                    .build();
        }

        boolean all(BackupPartition partition) throws IOException {
            return send(request(BackupStep.BACKUP_BEGIN).setPoint(partition.getPoint()))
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
