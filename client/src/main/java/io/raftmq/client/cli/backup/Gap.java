package io.raftmq.client.cli.backup;

import io.raftmq.client.wire.proto.BackupManifest;
import io.raftmq.client.wire.proto.BackupPartition;
import io.raftmq.client.wire.proto.BackupTopic;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A partition that an incomplete backup could not save.
 *
 * @param olderCopy when the copy that stands in for it was taken; null if there is none
 * @param partial whether it was saved without some archived messages
 */
public record Gap(
        String topic,
        int partition,
        String reason,
        @Nullable Instant olderCopy,
        boolean partial) {
    private static final int MAX_NAMED = 10;

    public static List<Gap> in(BackupManifest manifest) {
        Map<PartitionId, BackupPartition> copies = PartitionId.index(manifest.getPartitionsList());
        Map<Long, String> names =
                manifest.getTopicsList().stream().collect(Collectors.toMap(BackupTopic::getUid, BackupTopic::getName));
        return manifest.getGapsList().stream()
                .map(gap -> {
                    BackupPartition copy = copies.get(PartitionId.of(gap));
                    return new Gap(
                            names.getOrDefault(gap.getTopicUid(), ""),
                            gap.getPartition(),
                            gap.getReason(),
                            copy == null || gap.getPartial() ? null : Instant.ofEpochMilli(copy.getTimeMs()),
                            gap.getPartial());
                })
                .toList();
    }

    public static String summary(BackupManifest manifest, List<Gap> gaps) {
        return "backup " + manifest.getId() + " is incomplete: "
                + gaps.stream().limit(MAX_NAMED).map(Gap::toString).collect(Collectors.joining("; "))
                + (gaps.size() > MAX_NAMED
                        ? "; raftmq backup list --json names " + (gaps.size() - MAX_NAMED) + " more"
                        : "");
    }

    @Override
    public String toString() {
        return "partition " + partition + " of topic " + topic
                + (partial ? " lacks archived messages" : olderCopy == null ? " is missing" : " is as of " + olderCopy)
                + " (" + reason + ")";
    }
}
