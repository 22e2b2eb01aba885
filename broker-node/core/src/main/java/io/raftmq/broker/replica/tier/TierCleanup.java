package io.raftmq.broker.replica.tier;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ArchivePurgedRequest;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the cleanup of the partitions that are led here and, on the metadata leader, of deleted topics. Exists only if a store is set. */
public final class TierCleanup implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(TierCleanup.class);
    private static final long WARNING_INTERVAL_MS = TimeUnit.MINUTES.toMillis(5);
    private static final long SAVE_INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

    private interface Step {
        /** Returns whether more is due now. */
        boolean run() throws IOException, ArchiveLeader.Unavailable, InterruptedException;
    }

    private final TierStore tier;
    private final Partitions partitions;
    private final MetadataService meta;
    private final CleanupStore store;
    private final ObjectStore dataDir;
    private final ScheduledExecutorService thread = new ScheduledThreadPoolExecutor(
            1, new DefaultThreadFactory("tier-cleanup", true), new ThreadPoolExecutor.DiscardPolicy());

    private final Map<Leadership, PartitionCleanup> cleanups = new HashMap<>();
    private final Map<Long, TopicPurge> purges = new HashMap<>();
    private final Backoff saves = new Backoff(SAVE_INTERVAL_MS, SAVE_INTERVAL_MS);
    private final Backoff warnings = new Backoff(WARNING_INTERVAL_MS, WARNING_INTERVAL_MS);

    public TierCleanup(
            BrokerConfig config, TierStore tier, Partitions partitions, MetadataService meta, TierCounters counters) {
        this.tier = tier;
        this.partitions = partitions;
        this.meta = meta;
        dataDir = new DirectoryStore(config.dataDir());
        store = new CleanupStore(
                tier.objects(),
                counters,
                config.limits().retentionCheck().toMillis(),
                new DeletionDelay(config.startupValues().number(Setting.TIER_DELETE_DELAY)));
    }

    public void start() {
        try {
            store.delay().load(dataDir, nowMs());
        } catch (IOException e) {
            LOG.warn(
                    "tiered storage: tier.delete.delay starts again, since {} cannot be read: {}",
                    DeletionDelay.FILE,
                    e.getMessage());
        }
        thread.execute(this::round);
    }

    private void round() {
        boolean more = false;
        try {
            if (tier.mayDelete()) {
                more = cleanPartitions();
                more |= purgeTopics();
            }
            if (saves.isDue(nowMs())) {
                saves.done(nowMs());
                saveWaits();
            }
        } finally {
            var unused = thread.schedule(this::round, more ? 0 : store.roundMs(), TimeUnit.MILLISECONDS);
        }
    }

    private void saveWaits() {
        try {
            store.delay().save(dataDir, nowMs());
        } catch (IOException e) {
            LOG.warn("tiered storage: cannot save how long deletions have waited: {}", e.getMessage());
        }
    }

    private boolean cleanPartitions() {
        Set<Leadership> led = Set.copyOf(Leadership.ofTiered(partitions, meta.image()));
        cleanups.keySet().retainAll(led);
        boolean more = false;
        for (Leadership leader : led) {
            GroupId id = leader.id();
            PartitionCleanup cleanup = cleanups.computeIfAbsent(
                    leader,
                    same -> new PartitionCleanup(
                            leader, store, tier.ownPrefix(id), index -> tier.uploadNow(id, index), nowMs()));
            more |= attempt("partition " + id, () -> cleanup.run(nowMs()));
        }
        return more;
    }

    private boolean purgeTopics() {
        Map<Long, Integer> deleted = new HashMap<>(meta.image().deletedArchives());
        // Followers wait too, so that a new leader need not start again.
        deleted.keySet().removeIf(uid -> !store.delay().isDue("topic-" + uid, nowMs()) || !meta.isLeader());
        purges.keySet().removeIf(uid -> !deleted.containsKey(uid));
        boolean more = false;
        for (Map.Entry<Long, Integer> topic : deleted.entrySet()) {
            TopicPurge purge = purges.computeIfAbsent(
                    topic.getKey(), uid -> new TopicPurge(uid, topic.getValue(), store, nowMs()));
            more |= attempt("deleted topic " + topic.getKey(), () -> purge(topic.getKey(), purge));
        }
        return more;
    }

    private boolean purge(long uid, TopicPurge purge) throws IOException {
        TopicPurge.Progress progress = purge.run(nowMs());
        if (progress == TopicPurge.Progress.FINISHED) {
            // If this fails, the uid stays in the metadata and a later pass sends it again.
            var unused = meta.submit(
                    ApiKey.ARCHIVE_PURGED,
                    ArchivePurgedRequest.newBuilder().setTopicUid(uid).build());
        }
        return progress == TopicPurge.Progress.MORE;
    }

    private boolean attempt(String what, Step step) {
        try {
            return !thread.isShutdown() && step.run();
        } catch (ArchiveLeader.Unavailable e) {
            LOG.debug("tiered storage: the cleanup of {} is postponed: {}", what, e.getMessage());
        } catch (IOException e) {
            if (warnings.isDue(nowMs()) && !thread.isShutdown()) {
                warnings.done(nowMs());
                LOG.warn("tiered storage: the cleanup of {} failed and will be retried: {}", what, e.getMessage());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException e) {
            LOG.error("tiered storage: the cleanup of {} failed", what, e);
        }
        return false;
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    @Override
    public void close() {
        thread.shutdownNow();
        UploadPool.awaitBriefly(thread);
    }
}
