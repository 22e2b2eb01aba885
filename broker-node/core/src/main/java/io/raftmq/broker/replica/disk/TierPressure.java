package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.archive.ArchiveCache;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.broker.replica.runtime.LocalTrim;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.broker.replica.runtime.TierSizes;
import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.client.wire.proto.TrimTarget;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.SpareEntries;
import io.raftmq.store.raft.RaftStore;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Disk pressure on tiered partitions: what this node asks for, and what its leaders grant. Freeing a local copy loses nothing, so one
 * replica's request is enough. Used by one thread.
 */
final class TierPressure {
    private final TierStore tier;
    private final DiskWatch disk;
    private final ClusterDisks disks;
    private final Partitions partitions;
    private final RaftStore store;
    private final TierRoom room;
    private final TrimPlanner planner;

    private List<PartitionRuntime> tiered = List.of();

    TierPressure(TierStore tier, DiskWatch disk, ClusterDisks disks, Partitions partitions, RaftStore store) {
        this.tier = tier;
        this.disk = disk;
        this.disks = disks;
        this.partitions = partitions;
        this.store = store;
        room = new TierRoom(disk.segmentBytes());
        planner = new TrimPlanner(store.logSpace()::bytesOf, store::endsOfOldest, System.nanoTime());
    }

    /** Deletes the read cache's files before they can cost messages, and measures again. */
    void releaseCache() {
        ArchiveCache cache = tier.cache();
        if (cache != null && disk.isFileSystemTight()) {
            cache.releaseDisk();
            disk.look();
        }
    }

    /** Adds this node's requests to its status. Returns the reading, reduced to what other topics have to free. */
    DiskWatch.Reading plan(MetadataImage image, DiskWatch.Reading reading, DiskStatus.Builder status) {
        if (!tier.isConfigured()) {
            return reading;
        }
        tiered = partitions.all().stream()
                .filter(replica -> replica.isTiered(image))
                .toList();
        long capacity = disk.capacityBytes();
        long index = disk.isFileSystemTight() ? indexBytes() : 0; // it does not count toward log.max.bytes
        status.setTierShareBytes(TierRoom.share(capacity, tiered.size()))
                .setTierSendBytes(TierRoom.forSends(disk.roomBytes(), capacity))
                .setTierIndexFull(TierRoom.isIndexFull(reading, index, capacity))
                .addAllTrims(targets(room.toFree(reading, capacity)));
        return room.forOthers(reading, logBytes(), TierRoom.indexPeak(index, capacity), System.nanoTime());
    }

    /** Whether tiered replicas lack room, so that trimmed entries should give their space back soon. */
    boolean needsCompaction() {
        DiskStatus own = disks.own().status();
        return !tiered.isEmpty() && (!disks.own().isAmple() || own.getTierSendBytes() < own.getTierShareBytes());
    }

    /** The bytes that can be freed without an upload. */
    long cachedBytes() {
        return tiered.stream()
                .mapToLong(replica -> replica.status().tierSizes().cached())
                .sum();
    }

    /** The bytes of each replica that are only in the store. */
    Map<GroupId, Long> remoteBytes() {
        Map<GroupId, Long> remote = new HashMap<>();
        for (PartitionRuntime replica : tiered) {
            TierSizes sizes = replica.status().tierSizes();
            remote.put(replica.id(), Math.max(0, sizes.archived() - sizes.cached()));
        }
        return remote;
    }

    /** Frees and uploads for the partitions that are led here. */
    void apply(MetadataImage image) {
        for (PartitionRuntime replica : tiered) {
            if (replica.status().leads()) {
                image.partition(replica.id()).ifPresent(partition -> apply(replica, partition, image));
            }
        }
    }

    private void apply(PartitionRuntime leader, Partition partition, MetadataImage image) {
        Topic topic = image.topic(leader.id().topicUid()).orElseThrow();
        long below = 0;
        for (ClusterDisks.Entry node : disks.all()) {
            if (mayAsk(node.status().getNodeId(), partition, image)) {
                below = Math.max(
                        below,
                        node.trims()
                                .getOrDefault(leader.id(), TrimTarget.getDefaultInstance())
                                .getArchivedBelow());
                if (topic.config().localRetention().isOn()
                        && node.needsUpload(leader.status().tierSizes().unarchived(), 0)) {
                    tier.uploadNow(leader.id());
                }
            }
        }
        if (below > 0 && tier.isVerified()) {
            leader.whileLeading(new LocalTrim(below)::apply);
            tier.checkNow(leader.id());
        }
    }

    /** A standby's disk frees nothing in the active site. */
    static boolean mayAsk(int node, Partition partition, MetadataImage image) {
        return image.isStandby(node)
                ? partition.replicas().stream().anyMatch(voter -> voter.node() == node)
                : partition.touches(node);
    }

    private List<TrimTarget> targets(long bytes) {
        if (bytes == 0 || !tier.isVerified() || !store.logSpace().takesEntries()) {
            return List.of();
        }
        Map<GroupId, SpareEntries> archived = new HashMap<>();
        for (PartitionRuntime replica : tiered) {
            RaftGroup group = replica.group();
            long archivedTo = replica.status().tierSizes().archivedTo();
            if (group != null && archivedTo > 0 && group.firstIndex() <= archivedTo) {
                archived.put(replica.id(), new SpareEntries(0, 0, archivedTo + 1));
            }
        }
        Map<GroupId, SpareEntries> chosen =
                archived.isEmpty() || bytes == Long.MAX_VALUE ? archived : planner.oldest(archived, bytes);
        return chosen.entrySet().stream()
                .map(each -> TrimTarget.newBuilder()
                        .setTopicUid(each.getKey().topicUid())
                        .setPartition(each.getKey().partition())
                        .setArchivedBelow(each.getValue().end())
                        .build())
                .toList();
    }

    private long indexBytes() {
        return tiered.stream()
                .mapToLong(replica -> replica.id().topicUid())
                .distinct()
                .map(store::stateBytes)
                .sum();
    }

    /** Pending timers stay local, and have their own limit. */
    private long logBytes() {
        Map<GroupId, Long> logs = tiered.isEmpty() ? Map.of() : store.logSpace().bytesByGroup();
        return tiered.stream()
                .mapToLong(replica -> Math.max(
                        0,
                        logs.getOrDefault(replica.id(), 0L)
                                - replica.status().stateSizes().timers()))
                .sum();
    }
}
