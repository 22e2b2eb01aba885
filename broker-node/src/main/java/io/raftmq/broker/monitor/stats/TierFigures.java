package io.raftmq.broker.monitor.stats;

import io.raftmq.broker.config.Setting;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.client.wire.proto.LedPartition;
import io.raftmq.client.wire.proto.NodeReport;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;

/** Adds tiered storage to a node's report. */
final class TierFigures {
    private static final int MAX_FAILURE_CHARS = 1_000;

    private TierFigures() {}

    /** On the partition's loop. */
    static void read(Archive archive, LedPartition.Builder to) {
        if (archive.archivedTo() > 0) {
            to.setLocalBytes(archive.localBytes())
                    .setArchivedBytes(archive.archivedBytes())
                    .setNeedsStore(archive.needsStore())
                    .setUnarchivedBytes(archive.unarchivedBytes())
                    .setOldestUnarchivedMs(archive.oldestUnarchivedMs());
        }
    }

    /** Separate from {@link #read}, whose result is reused while the partition is idle, even if the topic's setting changes. */
    static void applySetting(Topic topic, LedPartition.Builder to) {
        if (!topic.wasTiered()) {
            return;
        }
        if (!to.hasLocalBytes()) {
            to.setLocalBytes(to.getBytes())
                    .setUnarchivedBytes(to.getBytes())
                    .setOldestUnarchivedMs(to.getOldestStoreTimeMs());
        }
        if (!topic.config().localRetention().isOn()) {
            to.clearUnarchivedBytes().clearOldestUnarchivedMs();
        }
    }

    static void addStore(StatsSources node, MetadataImage image, NodeReport.Builder to) {
        if (node.tier().isConfigured()) {
            String failure = node.tier().lastFailure();
            to.setTierFailure(failure.substring(0, Math.min(failure.length(), MAX_FAILURE_CHARS)))
                    .setTierConflict(node.tier().conflict())
                    .setTierStore(node.tier().toString())
                    .setTierChunkAgeMs(node.config().startupValues().number(Setting.TIER_CHUNK_AGE))
                    .addAllTierDamagedObjects(node.counters().tier().damaged.described());
        } else if (!image.cluster().tierMarker().isEmpty()
                && (image.topics().values().stream()
                                .anyMatch(
                                        topic -> topic.config().localRetention().isOn())
                        || to.getPartitionsList().stream().anyMatch(LedPartition::getNeedsStore))) {
            to.setTierFailure("tier.store is not set");
        }
    }
}
