package io.raftmq.broker.replica.disk;

import io.netty.util.concurrent.DefaultThreadFactory;
import io.raftmq.broker.api.Call;
import io.raftmq.broker.config.LiveSettings;
import io.raftmq.broker.config.Setting;
import io.raftmq.broker.net.PeerLinks;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.wire.proto.DiskLevel;
import io.raftmq.client.wire.proto.DiskState;
import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.client.wire.proto.DiskUsage;
import io.raftmq.client.wire.proto.ReplicaSize;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.placement.Repair;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.StoreStats;
import io.raftmq.store.raft.RaftStore;
import io.raftmq.store.threads.Periodic;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the disk twice a second and acts on it. It has its own thread, since the partition host's may wait for a full disk. */
public final class DiskPressure implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPressure.class);
    private static final long ROUND_MS = 500;

    /** With less room than this, leaders elsewhere could use it up between two rounds unless they know. */
    private static final long ANNOUNCE_BELOW_BYTES = 512 << 20;

    private static final int ROUNDS_AFTER_RELIEF = 4;

    /** The partitions of a segment are trimmed one by one. Compacting at once would rewrite what is about to go. */
    private static final int ROUNDS_BEFORE_COMPACTION = 6;

    /** Five minutes: a disk at its threshold crosses it every few seconds. */
    private static final int ROUNDS_BETWEEN_WARNINGS = 600;

    private static final int ROUNDS_BETWEEN_SIZES = 10;
    private static final int MAX_NAMED = 100;
    private static final int MAX_SIZES = 10_000;
    private static final long MIN_SIZE_BYTES = 64 << 10;

    private final DiskWatch disk;
    private final ClusterDisks disks;
    private final RaftStore store;
    private final LiveSettings settings;
    private final Supplier<MetadataImage> image;
    private final BooleanSupplier imageIsFresh;
    private final StoreHandover storeHandover;
    private final StatusExchange exchange;
    private final EarlyTrims trims;
    private final TierPressure tiered;

    private final StateBudget budget;
    private final FollowerPause pause;
    private final LeadersUnderPressure leaders;
    private final Forecast forecast = new Forecast();
    private final ScheduledExecutorService thread =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("disk-pressure", true));
    private volatile DiskUsage usage = DiskUsage.getDefaultInstance();
    private volatile Map<GroupId, Long> tooLarge = Map.of();

    // On the thread:
    private long scannedIndex = -1;
    private boolean lacksReplicas;
    private long sizedLogBytes;
    private long round;
    private long announceUntil;
    private long warnFrom;
    private long roundsReclaimable;

    public DiskPressure(
            DiskWatch disk,
            ClusterDisks disks,
            RaftStore store,
            Partitions partitions,
            PeerLinks links,
            LiveSettings settings,
            TierStore tier,
            Supplier<MetadataImage> image,
            BooleanSupplier imageIsFresh) {
        this.disk = disk;
        this.disks = disks;
        this.store = store;
        this.settings = settings;
        this.image = image;
        this.imageIsFresh = imageIsFresh;
        storeHandover = new StoreHandover(tier, partitions, disks);
        tiered = new TierPressure(tier, disk, disks, partitions, store);
        exchange = new StatusExchange(links, disks);
        trims = new EarlyTrims(partitions, disks, settings, store);
        budget = new StateBudget(disk, partitions, store.logSpace());
        pause = new FollowerPause(
                disk,
                disks,
                image,
                id -> store.group(id).filter(RaftGroup::isComplete).isPresent(),
                System::nanoTime);
        leaders = new LeadersUnderPressure(store, partitions, disks);
    }

    /** Measures once before it returns. To be called before replicas start. */
    public void start(StartReserve reserve) {
        reserve.keep();
        measure(image.get());
        store.appendGate(pause);
        Periodic.start(thread, reserve::keep, 10, 10, TimeUnit.SECONDS);
        Periodic.start(thread, this::run, 0, ROUND_MS, TimeUnit.MILLISECONDS);
    }

    private void run() {
        MetadataImage now = image.get();
        disks.expire();
        trims.survey(now);
        measure(now);
        if (!disks.own().isAmple()
                || !disks.own().paused().isEmpty()
                || !disks.own().trims().isEmpty()
                || storeHandover.isFailing(now)
                || usage.getRoomBytes() < ANNOUNCE_BELOW_BYTES) {
            announceUntil = round + ROUNDS_AFTER_RELIEF;
        }
        if (round <= announceUntil) {
            exchange.announce(now);
        }
        pause.review();
        tiered.apply(image.get());
        if (imageIsFresh.getAsBoolean()) {
            trims.apply(image.get());
        }
        storeHandover.apply(now, System.nanoTime());
        if (disk.isShort()) {
            leaders.handOver(System.nanoTime());
        }
        compactIfNeeded();
        warn();
    }

    private void measure(MetadataImage now) {
        boolean metadataChanged = now.index() != scannedIndex;
        if (metadataChanged) {
            scannedIndex = now.index();
            lacksReplicas = absentReplicas(now) > 0;
        }
        long stateLimit = budget.limit(now, tiered.cachedBytes()); // may wait, so the disk is measured after it
        StoreStats stats = store.stats();
        // First: a replica that is erased meanwhile must not count as staying.
        List<ReplicaSize> sizes =
                metadataChanged || areSizesStale(stats) ? replicaSizes(stats) : usage.getReplicasList();
        disk.look();
        tiered.releaseCache();
        store.keepLogForStandby(disk.hasSpaceToSpare());
        DiskStatus.Builder status = DiskStatus.newBuilder();
        DiskWatch.Reading reading = tiered.plan(now, disk.reading(), status);
        // Without room even for an erasure, no replica that is given up would help; moving them all away still does.
        long toRelease = reading.toRelease() > 0 && !store.hasRoom() ? Long.MAX_VALUE : reading.toRelease();
        usage = DiskUsage.newBuilder()
                .setRoomBytes(disk.roomBytes())
                .setBytesToRelease(toRelease)
                .addAllReplicas(sizes)
                .setLacksReplicas(lacksReplicas)
                .build();
        disks.heard(status.setNodeId(disks.nodeId())
                .setSequence(++round)
                .setLevel(reading.level())
                .setStore(storeHandover.access())
                .setSendBytes(reading.forSends())
                .setBytesToFree(reading.toFree())
                .setBytesToForce(reading.toForce())
                .addAllTrims(trims.targets(now, reading))
                .setStateLimitBytes(stateLimit)
                .addAllPaused(pause.paused().stream()
                        .map(id -> ClusterDisks.name(id, disks.nodeId()))
                        .toList())
                .addAllDispensable(leaders.dispensable(now))
                .build());
        forecast.add(
                TimeUnit.NANOSECONDS.toSeconds(System.nanoTime()),
                reading.headroom() + tiered.cachedBytes(),
                stats.logBytes() - stats.logBytesLive());
    }

    /** Listing the sizes visits and sorts all replicas, so a healthy node skips it while its log hardly changes. */
    private boolean areSizesStale(StoreStats stats) {
        return round % ROUNDS_BETWEEN_SIZES == 0
                || round <= announceUntil
                || lacksReplicas
                || Math.abs(stats.logBytesLive() - sizedLogBytes) >= MIN_SIZE_BYTES
                || usage.getReplicasList().stream().anyMatch(ReplicaSize::getIncomplete);
    }

    private List<ReplicaSize> replicaSizes(StoreStats stats) {
        sizedLogBytes = stats.logBytesLive();
        return withState(
                        store.logSpace().bytesByGroup(), tiered.remoteBytes(), stats.logBytesLive(), stats.stateBytes())
                .entrySet()
                .stream()
                .filter(each -> !each.getKey().equals(GroupId.METADATA))
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .limit(MAX_SIZES)
                .map(each -> ReplicaSize.newBuilder()
                        .setTopicUid(each.getKey().topicUid())
                        .setPartition(each.getKey().partition())
                        .setBytes(each.getValue())
                        .setIncomplete(store.group(each.getKey())
                                .filter(group -> !group.isComplete())
                                .isPresent())
                        .build())
                .toList();
    }

    /** Each replica is charged a share of RocksDB in proportion to its messages. Those that are only in the archive have an index too. */
    static Map<GroupId, Long> withState(
            Map<GroupId, Long> logs, Map<GroupId, Long> remote, long logBytes, long stateBytes) {
        double perByte = (double) stateBytes
                / Math.max(
                        1,
                        logBytes
                                + remote.values().stream()
                                        .mapToLong(Long::longValue)
                                        .sum());
        Map<GroupId, Long> sizes = new HashMap<>();
        logs.forEach((id, local) -> {
            long indexed = local + remote.getOrDefault(id, 0L);
            if (indexed >= MIN_SIZE_BYTES) {
                sizes.put(id, local + (long) (indexed * perByte));
            }
        });
        return sizes;
    }

    private void compactIfNeeded() {
        boolean useful = disk.reading().reclaimable() > 0
                && (disk.isShort() || !disks.own().paused().isEmpty() || lacksReplicas || tiered.needsCompaction());
        roundsReclaimable = useful ? roundsReclaimable + 1 : 0;
        store.logSpace().compact(roundsReclaimable > ROUNDS_BEFORE_COMPACTION);
    }

    private void warn() {
        if (round >= warnFrom && (disk.isShort() || isFilling())) {
            warnFrom = round + ROUNDS_BETWEEN_WARNINGS;
            long left = forecast.secondsLeft();
            LOG.warn(
                    "disk: {} % in use; this node is {} of space{}",
                    disk.usedPercent(),
                    disk.isShort() ? "short" : "running short",
                    left > 0 ? ", with about " + left + " s left until disk.trim.percent" : "");
        }
    }

    private boolean isFilling() {
        return disk.reading().level() == DiskLevel.DISK_TIGHT || forecast.isSoon();
    }

    private int absentReplicas(MetadataImage now) {
        return Repair.absent(now, disks.nodeId());
    }

    /** For the heartbeat. */
    public DiskUsage usage() {
        return usage;
    }

    /** Takes the metadata leader's list of the replicas that this node lacks and has no room for. */
    public void tooLarge(List<ReplicaSize> replicas) {
        tooLarge = replicas.stream()
                .collect(Collectors.toMap(
                        each -> new GroupId(each.getTopicUid(), each.getPartition()), ReplicaSize::getBytes));
    }

    /** The replicas that are paused or do not fit. That can last, so they do not keep the node from being ready. */
    public Set<GroupId> waitingForRoom() {
        Set<GroupId> waiting = new TreeSet<>(tooLarge.keySet());
        waiting.addAll(pause.paused());
        return waiting;
    }

    private String describe(GroupId id) {
        Long bytes = tooLarge.get(id);
        return image.get().topic(id.topicUid()).map(Topic::name).orElse("(deleted)") + "/" + id.partition()
                + (bytes == null ? " is paused" : " needs " + ((bytes >> 20) + 1) + " MiB");
    }

    /** For the node's report and metrics. */
    public DiskState state() {
        return DiskState.newBuilder()
                .setRoomBytes(disk.roomBytes())
                .setTrimPercent(settings.current().integer(Setting.DISK_TRIM_PERCENT))
                .setRefusePercent(settings.current().integer(Setting.DISK_REFUSE_PERCENT))
                .setDeletesUnconsumed(settings.current().deletesUnconsumed())
                .setShortOfSpace(disk.isShort())
                .setFilling(isFilling())
                .setSecondsLeft(forecast.secondsLeft())
                .setPausedReplicas(pause.paused().size())
                .setAbsentReplicas(absentReplicas(image.get()))
                .addAllWaiting(waitingForRoom().stream()
                        .limit(MAX_NAMED)
                        .map(this::describe)
                        .toList())
                .build();
    }

    /** Serves DISK_STATUS. */
    public void handle(Call call, DiskStatus status) {
        exchange.handle(call, status, image.get());
    }

    @Override
    public void close() throws InterruptedException {
        thread.shutdown();
        if (!thread.awaitTermination(5, TimeUnit.SECONDS)) {
            LOG.warn("disk: the check of the disk's space has not ended; abandoning its thread");
        }
    }
}
