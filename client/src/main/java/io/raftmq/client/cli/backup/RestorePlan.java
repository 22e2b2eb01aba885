package io.raftmq.client.cli.backup;

import io.raftmq.client.admin.BackupCalls;
import io.raftmq.client.wire.proto.AlterUserRequest;
import io.raftmq.client.wire.proto.BackupChunk;
import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupPoint;
import io.raftmq.client.wire.proto.BackupTopic;
import io.raftmq.client.wire.proto.CreateTopicRequest;
import io.raftmq.client.wire.proto.RestoreSurvey;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a restore would do.
 *
 * @param pausesDeadlines whether the records of feature level 4 are written
 * @param counts null if the nodes cannot count
 * @param room each node's, in bytes
 */
public record RestorePlan(
        BackupManifest manifest,
        Options options,
        List<Target> topics,
        List<AlterUserRequest> users,
        boolean pausesDeadlines,
        @Nullable RestoreSurvey counts,
        Map<Integer, Long> room,
        List<String> notes) {

    /**
     * One topic.
     *
     * @param create its {@code creation} is derived from the backup, so a second run recognizes the topic
     * @param partitions those that are not empty
     */
    public record Target(BackupTopic source, CreateTopicRequest create, List<BackupPartition> partitions) {
        long archivedBytes() {
            return partitions.stream()
                    .flatMap(partition -> partition.getArchiveList().stream())
                    .mapToLong(BackupChunk::getSize)
                    .sum();
        }

        boolean isTiered() {
            return create.getSettings().getLocalRetentionMs() != 0 || archivedBytes() > 0;
        }

        /** By number. Empty partitions are written too, since they also have to skip numbers. */
        List<BackupPartition> withEmpty() {
            Map<PartitionId, BackupPartition> saved = PartitionId.index(partitions);
            return IntStream.range(0, source.getPartitions())
                    .mapToObj(number -> saved.getOrDefault(new PartitionId(source.getUid(), number), empty(number)))
                    .toList();
        }

        private BackupPartition empty(int number) {
            return BackupPartition.newBuilder()
                    .setPoint(BackupPoint.newBuilder()
                            .setTopicUid(source.getUid())
                            .setPartition(number)
                            .setFirstIndex(1))
                    .build();
        }
    }

    /**
     * What the operator asked for.
     *
     * @param topic null for the whole backup
     * @param partitions of that topic; empty for all
     * @param as null for the topic's own name
     * @param replicas null for each topic's own number, or the number of nodes if that is less
     */
    public record Options(
            @Nullable String topic,
            List<Integer> partitions,
            @Nullable String as,
            @Nullable Integer replicas,
            @Nullable Duration retention,
            boolean skipUsers,
            boolean allowIncomplete,
            boolean eraseUnusable) {
        public Options {
            partitions = partitions.stream().distinct().sorted().toList();
            boolean inPlace = !partitions.isEmpty() && as == null;
            if (topic == null && (as != null || inPlace)) {
                throw new IllegalArgumentException((inPlace ? "--partition" : "--as") + " needs --topic");
            } else if (inPlace && (replicas != null || retention != null)) {
                throw new IllegalArgumentException(
                        "a partition that is restored in place takes its topic's settings: omit --replicas and --retention");
            } else if (eraseUnusable && !inPlace) {
                throw new IllegalArgumentException("--erase-unusable needs --partition without --as");
            }
        }

        boolean inPlace() {
            return !partitions.isEmpty() && as == null;
        }

        boolean selects(String name, int partition) {
            return !name.equals(topic) || partitions.isEmpty() || partitions.contains(partition);
        }
    }

    /** Changes nothing, and refuses a backup that does not fit the cluster. */
    public static RestorePlan of(Backups backups, BackupManifest manifest, BackupCalls cluster, Options options)
            throws IOException {
        return new RestorePlanner(backups, manifest, cluster, options).plan();
    }

    /** Whether groups, quotas and the cluster's settings are restored too. */
    public boolean whole() {
        return options.topic() == null;
    }

    public boolean inPlace() {
        return options.inPlace();
    }

    public List<BackupPartition> partitions() {
        return topics.stream().flatMap(topic -> topic.partitions().stream()).toList();
    }
}
