package io.raftmq.client.cli.backup;

import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupItem;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.RestoreItems;
import io.raftmq.client.wire.proto.RestoreMetadataRequest;
import io.raftmq.client.wire.proto.RestoreTopic;
import io.raftmq.client.wire.proto.TopicInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Carries out a {@link RestorePlan}: creates the topics with their replicas stopped, writes every replica, and then opens the topics.
 * Each step is safe to repeat, so a second run continues an interrupted one.
 */
public final class RestoreRun {
    private static final int PIECE_BYTES = 512 << 10;

    private final BackupCalls cluster;
    private final Backups backups;
    private final ReplicaWriter writer;
    private final RestorePlan plan;
    private final Transfer transfer;

    public RestoreRun(BackupCalls cluster, Backups backups, RestorePlan plan, Transfer transfer) {
        this.cluster = cluster;
        this.writer = new ReplicaWriter(cluster, backups, plan, transfer);
        this.backups = backups;
        this.plan = plan;
        this.transfer = transfer;
    }

    /** Returns when every partition has a leader. */
    public void run() throws IOException {
        backups.whileLocked(warning -> {}, this::restore);
    }

    /** The same, after a check of every chunk. */
    public void verifyAndRun(Consumer<String> warn) throws IOException {
        backups.whileLocked(warn, () -> {
            backups.verify(plan.manifest(), plan.partitions(), transfer);
            restore();
        });
    }

    private void restore() throws IOException {
        ArchiveWriter.requireStore(cluster, plan.topics(), true);
        if (plan.inPlace()) {
            new InPlaceRestore(cluster, plan).run(writer, transfer);
            return;
        }
        BackupManifest manifest = plan.manifest();
        Map<Long, BackupTopic> existing = cluster.metadata().getTopicsList().stream()
                .collect(Collectors.toMap(BackupTopic::getUid, topic -> topic));
        if (plan.whole()) {
            cluster.restore(RestoreMetadataRequest.newBuilder().setCluster(manifest.getCluster()));
        }
        List<TopicInfo> created = plan.topics().stream().map(this::create).toList();
        requireRoom(created, existing);
        if (plan.whole()) {
            items(manifest.getItemsList());
        }
        transfer.begin(
                "restoring",
                created.stream().mapToInt(TopicInfo::getPartitionsCount).sum());
        for (int i = 0; i < created.size(); i++) {
            BackupTopic before = existing.get(created.get(i).getUid());
            for (BackupPartition partition : plan.topics().get(i).withEmpty()) {
                if (before == null || before.getRestoring()) {
                    writer.write(created.get(i), partition, 0);
                }
                transfer.partitionDone();
            }
        }
        plan.users().forEach(cluster::createUser);
        created.forEach(topic -> cluster.restore(
                RestoreMetadataRequest.newBuilder().setName(topic.getName()).setOpenUid(topic.getUid())));
        created.forEach(topic ->
                IntStream.range(0, topic.getPartitionsCount()).forEach(number -> cluster.awaitLeader(topic, number)));
    }

    /** Only now is the placement known. A refusal takes back the topics that this run has created. */
    private void requireRoom(List<TopicInfo> created, Map<Long, BackupTopic> existing) throws IOException {
        RestoreRoom room = RestoreRoom.of(cluster);
        for (int i = 0; i < created.size(); i++) {
            TopicInfo topic = created.get(i);
            BackupTopic before = existing.get(topic.getUid());
            for (BackupPartition partition : plan.topics().get(i).partitions()) {
                int number = partition.getPoint().getPartition();
                if (before == null) {
                    room.place(partition, topic.getPartitions(number).getReplicasList());
                } else if (before.getRestoring()) {
                    room.place(partition, writer.lacking(topic, number));
                }
            }
        }
        try {
            room.requirePlaced();
        } catch (IOException e) {
            created.stream()
                    .filter(topic -> !existing.containsKey(topic.getUid()))
                    .forEach(cluster::delete);
            throw e;
        }
    }

    private TopicInfo create(RestorePlan.Target topic) {
        return cluster.restore(RestoreMetadataRequest.newBuilder()
                        .setName(topic.create().getName())
                        .setCreate(RestoreTopic.newBuilder()
                                .setTopic(topic.create())
                                .setArchived(topic.archivedBytes() > 0)
                                .addAllFormerOrigins(topic.source().getFormerOriginsList())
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
}
