package io.raftmq.client.cli.backup;

import io.raftmq.client.wire.proto.BackupGap;
import io.raftmq.client.wire.proto.BackupPartition;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A partition of the cluster that a backup is of. */
record PartitionId(long topicUid, int number) {
    static PartitionId of(BackupPartition partition) {
        return new PartitionId(
                partition.getPoint().getTopicUid(), partition.getPoint().getPartition());
    }

    static PartitionId of(BackupGap gap) {
        return new PartitionId(gap.getTopicUid(), gap.getPartition());
    }

    static Map<PartitionId, BackupPartition> index(List<BackupPartition> partitions) {
        Map<PartitionId, BackupPartition> index = new LinkedHashMap<>();
        partitions.forEach(partition -> index.put(of(partition), partition));
        return index;
    }
}
