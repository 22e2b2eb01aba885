package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.replica.runtime.Audience;
import io.raftmq.client.wire.proto.EarlyDeletion;
import io.raftmq.client.wire.proto.GroupStanding;
import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Turns what the ledgers of the partitions led here count as deleted for space into rows of the node's report. */
final class SpaceLosses {
    private static final int MAX_ROWS = 1_000;

    private SpaceLosses() {}

    /** One row per topic and group, the latest loss first. */
    static List<EarlyDeletion> of(List<LedPartition> partitions, MetadataImage image) {
        Map<List<String>, EarlyDeletion.Builder> rows = new HashMap<>();
        for (LedPartition partition : partitions) {
            Topic topic = image.topic(partition.getTopicUid()).orElse(null);
            for (GroupStanding group : partition.getGroupsList()) {
                if (topic != null
                        && group.getDeletedForSpace() > 0
                        && Audience.owed(image, topic.uid()).test(group.getGroup())) {
                    EarlyDeletion.Builder row = rows.computeIfAbsent(
                            List.of(topic.name(), group.getGroup()), absent -> EarlyDeletion.newBuilder());
                    long messages = row.getMessages() + group.getDeletedForSpace();
                    long lastMs = Math.max(row.getLastMs(), group.getDeletedForSpaceMs());
                    row.setTopic(topic.name())
                            .setGroup(group.getGroup())
                            .setMessages(messages)
                            .setUnconsumed(messages)
                            .setLastMs(lastMs)
                            .setLastUnconsumedMs(lastMs);
                }
            }
        }
        return rows.values().stream()
                .map(EarlyDeletion.Builder::build)
                .sorted(Comparator.comparingLong(EarlyDeletion::getLastMs).reversed())
                .limit(MAX_ROWS)
                .toList();
    }
}
