package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.wire.proto.StoreAccess;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Hands tiered partitions to replicas whose nodes can use the store while this one cannot. Used by one thread. */
final class StoreHandover {
    private static final Logger LOG = LoggerFactory.getLogger(StoreHandover.class);
    private static final int TRANSFERS_PER_ROUND = 100;

    /** Longer than the interval at which nodes check the store, so that an outage for all of them moves nothing. */
    private static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(15);

    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final TierStore tier;
    private final Partitions partitions;
    private final ClusterDisks disks;
    private @Nullable Long dueNanos;

    StoreHandover(TierStore tier, Partitions partitions, ClusterDisks disks) {
        this.tier = tier;
        this.partitions = partitions;
        this.disks = disks;
    }

    StoreAccess access() {
        if (!tier.isAvailable()) {
            return StoreAccess.STORE_UNUSABLE;
        }
        return tier.lastFailure().isEmpty() && tier.conflict().isEmpty()
                ? StoreAccess.STORE_USABLE
                : StoreAccess.STORE_IMPAIRED;
    }

    /** Whether the peers need this node's status, so that they return no leadership to it. */
    boolean isFailing(MetadataImage image) {
        return !image.cluster().tierMarker().isEmpty()
                && access() != StoreAccess.STORE_USABLE
                && partitions.all().stream().anyMatch(replica -> replica.isTiered(image));
    }

    void apply(MetadataImage image, long nowNanos) {
        if (disks.all().stream().noneMatch(node -> node.hasBetterStoreThan(disks.own()))) {
            dueNanos = null;
        } else if (dueNanos == null) {
            dueNanos = nowNanos + CONFIRM_NANOS;
        } else if (nowNanos - dueNanos >= 0) {
            dueNanos = nowNanos + ROUND_NANOS;
            int begun = 0;
            for (PartitionRuntime replica : partitions.all()) {
                if (begun < TRANSFERS_PER_ROUND && replica.isTiered(image) && handOver(replica)) {
                    begun++;
                }
            }
            if (begun > 0) {
                LOG.warn(
                        "tiered storage: this node cannot use the store, and hands over {}",
                        Counts.of(begun, "leadership"));
            }
        }
    }

    private boolean handOver(PartitionRuntime replica) {
        RaftGroup group = replica.group();
        if (group == null || !group.isLeader()) {
            return false;
        }
        List<PeerAddress> successors = group.membership().voters().stream()
                .filter(peer -> disks.of(peer).hasBetterStoreThan(disks.own())
                        && disks.keepsLeaderships(peer)
                        && group.keepsUp(peer)
                        && group.isCaughtUp(peer))
                .sorted(Comparator.comparing(PeerAddress::toString))
                .toList();
        if (!successors.isEmpty()) {
            var unused =
                    replica.handOver(successors.get(Math.floorMod(group.id().hashCode(), successors.size())));
        }
        return !successors.isEmpty();
    }
}
