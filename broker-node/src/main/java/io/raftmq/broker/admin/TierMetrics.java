package io.raftmq.broker.admin;

import static io.raftmq.broker.admin.Meters.LED_HERE;

import io.prometheus.metrics.model.snapshots.Labels;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.monitor.stats.TopicStats;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The metrics of tiered storage. */
final class TierMetrics {
    private TierMetrics() {}

    static void addCounters(Families to, TierCounters counters) {
        Map<Labels, TierCounters> row = Map.of(Labels.EMPTY, counters);
        to.counter(
                "raftmq_tier_uploaded_chunks",
                "Chunks uploaded to the object store",
                row,
                tier -> tier.uploadedChunks.doubleValue());
        to.counter(
                "raftmq_tier_uploaded_bytes",
                "Bytes uploaded to the object store",
                row,
                tier -> tier.uploadedBytes.doubleValue());
        to.counter(
                "raftmq_tier_upload_failures", "Uploads that failed", row, tier -> tier.uploadFailures.doubleValue());
        to.counter(
                "raftmq_tier_store_failures",
                "Requests to the object store that failed",
                row,
                tier -> tier.storeFailures.doubleValue());
        to.counter(
                "raftmq_tier_read_requests",
                "Requests to the object store for archived messages",
                row,
                tier -> tier.readRequests.doubleValue());
        to.counter(
                "raftmq_tier_read_bytes",
                "Bytes of archived messages read from the object store",
                row,
                tier -> tier.readBytes.doubleValue());
        to.counter(
                "raftmq_tier_read_failures",
                "Reads of archived messages that failed",
                row,
                tier -> tier.readFailures.doubleValue());
        to.counter(
                "raftmq_tier_cache_hits",
                "Reads of archived messages that the cache served",
                row,
                tier -> tier.cacheHits.doubleValue());
        to.counter(
                "raftmq_tier_cache_misses",
                "Reads of archived messages that had to wait for the object store",
                row,
                tier -> tier.cacheMisses.doubleValue());
        to.counter(
                "raftmq_tier_deleted_objects",
                "Objects deleted from the object store",
                row,
                tier -> tier.deletedObjects.doubleValue());
        to.gauge(
                "raftmq_tier_cache_bytes",
                "Size of the cache of archived messages",
                row,
                tier -> tier.cacheBytes.doubleValue());
    }

    static void addHealth(Families to, NodeReport report) {
        Map<Labels, NodeReport> row = Map.of(Labels.EMPTY, report);
        to.gauge(
                "raftmq_tier_store_failing",
                "1 while the object store fails, or is needed but not set",
                row,
                node -> node.getTierFailure().isEmpty() ? 0 : 1);
        to.gauge(
                "raftmq_tier_store_conflict",
                "1 while the object store was last used by another cluster, or is an outdated copy",
                row,
                node -> node.getTierConflict().isEmpty() ? 0 : 1);
        to.gauge(
                "raftmq_tier_damaged_objects",
                "Archived objects found missing or corrupt within the last day; at most 100",
                row,
                NodeReport::getTierDamagedObjectsCount);
        to.gauge(
                "raftmq_tier_chunk_age_seconds",
                "The upload lag that tier.chunk.age allows; 0 without a store",
                row,
                node -> node.getTierChunkAgeMs() / 1_000.0);
    }

    static void addTopics(Families to, List<UsageRows.TopicRow> topics, long nowMs) {
        Map<Labels, TopicStats.Tier> rows = new HashMap<>();
        topics.forEach(row -> row.stats()
                .tier(nowMs)
                .ifPresent(tier -> rows.put(Labels.of("topic", row.stats().name()), tier)));
        if (rows.isEmpty()) {
            rows.put(
                    Labels.of("topic", ""),
                    new TopicStats.Tier(0, 0, 0, 0)); // the metrics exist before the first tiered topic
        }
        to.gauge(
                "raftmq_tier_local_bytes",
                "Bytes of a tiered topic's batches that are kept on local disks" + LED_HERE,
                rows,
                TopicStats.Tier::localBytes);
        to.gauge(
                "raftmq_tier_archived_bytes",
                "Size of the topic's objects, without expired ones" + LED_HERE,
                rows,
                TopicStats.Tier::archivedBytes);
        to.gauge(
                "raftmq_tier_upload_lag_bytes",
                "Bytes of batches that wait for their upload" + LED_HERE,
                rows,
                TopicStats.Tier::unarchivedBytes);
        to.gauge(
                "raftmq_tier_upload_lag_seconds",
                "Age of the oldest message that waits for its upload" + LED_HERE,
                rows,
                TopicStats.Tier::lagSeconds);
    }
}
