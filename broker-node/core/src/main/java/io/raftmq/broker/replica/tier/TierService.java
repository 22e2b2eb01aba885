package io.raftmq.broker.replica.tier;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.cluster.MetadataForwarder;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.metrics.TierCounters;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.runtime.MetadataService;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.threads.Periodic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Watches the store, and runs an uploader for each tiered partition that is led here. Exists only if a store is set. */
public final class TierService implements AutoCloseable {
    private static final long TICK_MS = 100;

    /** Ticks slow down on a node that leads very many tiered partitions. */
    private static final int PARTITIONS_PER_MS = 4;

    private static final Logger LOG = LoggerFactory.getLogger(TierService.class);

    private final TierStore tier;
    private final Partitions partitions;
    private final StoreWatch watch;
    private final Supplier<MetadataImage> image;
    private final PartitionUploader.Shared shared;
    private final Map<GroupId, Long> urgent = new ConcurrentHashMap<>();

    /** One thread for the ticks, and one that may wait for the store. */
    private final ScheduledExecutorService timer = new ScheduledThreadPoolExecutor(
            2, new DefaultThreadFactory("tier-timer", true), new ThreadPoolExecutor.DiscardPolicy());

    private Map<PartitionRuntime, PartitionUploader> uploaders = new HashMap<>();
    private MetadataImage seen = MetadataImage.EMPTY;
    private List<Topic> tiered = List.of();

    public TierService(
            BrokerConfig config,
            TierStore tier,
            RaftStore log,
            Partitions partitions,
            Supplier<MetadataImage> image,
            TierCounters counters) {
        this.tier = tier;
        this.partitions = partitions;
        this.image = image;
        watch = new StoreWatch(tier, image, config.limits().retentionCheck().toMillis());
        ChunkPolicy policy = new ChunkPolicy(
                (int) config.startupValues().number(Setting.TIER_CHUNK_BYTES),
                config.startupValues().number(Setting.TIER_CHUNK_AGE));
        shared = new PartitionUploader.Shared(
                new UploadPool(log, tier, policy, counters),
                policy,
                config.limits().retentionCheck().toMillis(),
                tier,
                counters.damaged);
    }

    /** The store of a running node, whose marker is recorded in the metadata. */
    public static TierStore store(
            BrokerConfig config, TierCounters counters, MetadataService meta, MetadataForwarder forwarder) {
        StoreMetadata metadata = new StoreMetadata(config.nodeId(), meta, forwarder);
        return new TierStore(config.startupValues().tierStore(), counters, meta::image, metadata, metadata);
    }

    public void start() {
        tier.onUploadNow((id, index) -> urgent.merge(id, index, Math::max));
        tier.onClaim(watch::requestClaim);
        timer.execute(this::tick);
        Periodic.start(timer, watch, 0, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private void tick() {
        try {
            visitLeaders();
        } catch (RuntimeException e) {
            LOG.error("tiered storage: cannot schedule uploads", e);
        }
        var unused = timer.schedule(
                this::tick, Math.max(TICK_MS, uploaders.size() / PARTITIONS_PER_MS), TimeUnit.MILLISECONDS);
    }

    private void visitLeaders() {
        Map<GroupId, Long> asked = Map.copyOf(urgent);
        asked.forEach(urgent::remove);
        Map<PartitionRuntime, PartitionUploader> led = new HashMap<>();
        for (Topic topic : tieredTopics()) {
            for (int i = 0; i < topic.partitions(); i++) {
                PartitionRuntime partition = partitions.get(topic.group(i));
                if (partition != null && partition.status().leads()) {
                    PartitionUploader known = uploaders.remove(partition);
                    PartitionUploader uploader = known != null ? known : new PartitionUploader(partition, shared);
                    led.put(partition, uploader);
                    uploader.tick(topic.config().localRetention(), asked.getOrDefault(partition.id(), 0L));
                }
            }
        }
        if (!uploaders.isEmpty()) {
            uploaders.values().forEach(PartitionUploader::stop);
            shared.pool().purge();
        }
        uploaders = led;
    }

    @SuppressWarnings("ReferenceEquality") // images share the maps that have not changed
    private List<Topic> tieredTopics() {
        MetadataImage now = image.get();
        if (now.topics() != seen.topics()) {
            tiered = now.topics().values().stream().filter(Topic::wasTiered).toList();
        }
        seen = now;
        return tiered;
    }

    @Override
    public void close() {
        timer.shutdownNow();
        shared.pool().close();
        UploadPool.awaitBriefly(timer);
    }
}
