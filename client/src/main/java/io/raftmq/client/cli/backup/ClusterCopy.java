package io.raftmq.client.cli.backup;

import io.raftmq.client.RaftMqException;
import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.BackupGap;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.ClassicOffsets;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Copies all partitions, so that no saved offset has passed a message whose retry or dead letter is not saved. Ordinary topics go
 * first. Messages also move between {@link GroupTopics} and between their partitions, even in circles, so no order of those is safe:
 * their offsets are noted before any of them is copied, and a restore goes back to these.
 */
final class ClusterCopy {
    final List<BackupPartition> partitions = new ArrayList<>();
    final Map<PartitionId, BackupGap> gaps = new LinkedHashMap<>();

    /** The uids of topics that were left out because a restore had not opened them. */
    private final Set<Long> unopened = new HashSet<>();

    private final Set<Long> copied = new HashSet<>();

    private interface Step {
        void take(BackupTopic topic, PartitionId id) throws IOException;
    }

    private final BackupCalls cluster;
    private final PartitionBackup copier;
    private final Transfer transfer;
    private final Map<PartitionId, BackupPartition> bases;
    private final Map<PartitionId, Optional<ClassicOffsets>> offsets = new HashMap<>();

    ClusterCopy(
            BackupCalls cluster, PartitionBackup copier, Transfer transfer, Map<PartitionId, BackupPartition> bases) {
        this.cluster = cluster;
        this.copier = copier;
        this.transfer = transfer;
        this.bases = bases;
    }

    /** Each phase lists the topics again, since a group's first failure creates its topics. */
    void run() throws IOException {
        phase("backing up", false, this::copy);
        phase("reading offsets", true, (topic, id) -> offsets.put(id, copier.classicOffsets(topic, id.number())));
        phase("backing up retries", true, this::copy);
    }

    /** A topic that was being restored at any time is marked so, and all its partitions are gaps. */
    BackupTopic withGapsIfUnopened(BackupTopic topic) throws IOException {
        if (!topic.getRestoring() && !copied.contains(topic.getUid())) {
            for (int number = 0; number < topic.getPartitions() && !unopened.contains(topic.getUid()); number++) {
                attempt(this::noteIfRestored, topic, new PartitionId(topic.getUid(), number));
            }
        }
        if (!topic.getRestoring() && !unopened.contains(topic.getUid())) {
            return topic;
        }
        for (int number = 0; number < topic.getPartitions(); number++) {
            addGap(new PartitionId(topic.getUid(), number), "it is being restored");
        }
        return topic.toBuilder().setRestoring(true).build();
    }

    /** A topic that appeared during the backup is saved as empty, unless it has brought older messages with it. */
    private void noteIfRestored(BackupTopic topic, PartitionId id) throws IOException {
        if (copier.isRestored(topic, id.number())) {
            unopened.add(topic.getUid());
        }
    }

    private void copy(BackupTopic topic, PartitionId id) throws IOException {
        copied.add(topic.getUid());
        Optional<ClassicOffsets> rewind = GroupTopics.includes(topic)
                ? offsets.getOrDefault(id, Optional.of(ClassicOffsets.getDefaultInstance()))
                : Optional.empty();
        copier.copy(topic, id.number(), bases.get(id)).ifPresent(saved -> {
            BackupPartition.Builder copy = saved.partition().toBuilder();
            rewind.ifPresent(copy::setRewind);
            partitions.add(copy.build());
            if (!saved.lacking().isEmpty()) {
                gaps.put(id, gap(id, saved.lacking()).setPartial(true).build());
            }
        });
    }

    private void phase(String name, boolean ofGroups, Step step) throws IOException {
        List<BackupTopic> topics = new ArrayList<>(cluster.metadata().getTopicsList());
        topics.stream().filter(BackupTopic::getRestoring).forEach(topic -> unopened.add(topic.getUid()));
        topics.removeIf(topic -> unopened.contains(topic.getUid()) || GroupTopics.includes(topic) != ofGroups);
        topics.sort(Comparator.comparingInt(GroupTopics::rank));
        transfer.begin(
                name, topics.stream().mapToInt(BackupTopic::getPartitions).sum());
        for (BackupTopic topic : topics) {
            for (int number = 0; number < topic.getPartitions(); number++) {
                attempt(step, topic, new PartitionId(topic.getUid(), number));
                transfer.partitionDone();
            }
        }
    }

    private void attempt(Step step, BackupTopic topic, PartitionId id) throws IOException {
        try {
            if (topic.getRestoringPartitionsList().contains(id.number())) {
                addGap(id, "it is being restored");
            } else if (topic.getOfflinePartitionsList().contains(id.number())) {
                addGap(id, "it is offline");
            } else if (!gaps.containsKey(id)) {
                step.take(topic, id);
            }
        } catch (RaftMqException e) {
            cluster.metadata(); // fails the backup if the whole cluster is gone, or the permission
            addGap(id, String.valueOf(e.getMessage()));
        }
    }

    private void addGap(PartitionId id, String reason) {
        gaps.put(id, gap(id, reason).build());
    }

    private static BackupGap.Builder gap(PartitionId id, String reason) {
        return BackupGap.newBuilder()
                .setTopicUid(id.topicUid())
                .setPartition(id.number())
                .setReason(reason);
    }
}
