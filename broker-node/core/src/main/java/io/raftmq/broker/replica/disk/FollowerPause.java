package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.host.DiskWatch;
import io.raftmq.client.wire.proto.ReplicaName;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.model.Topic;
import io.raftmq.store.GroupId;
import io.raftmq.store.raft.AppendGate;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Pauses replicas on a node that has no room for their entries:
 *
 * <ul>
 *   <li>a new replica, before the node gets short of space;
 *   <li>a complete standby copy, before it uses the log's reserve;
 *   <li>a voter that is catching up, if the node would complete a majority that is short;
 *   <li>any voter, before it uses the log's reserve, if the others have ample space.
 * </ul>
 *
 * A pause lasts only while the partition's leader confirms that it commits without the replica. Thread-safe.
 */
final class FollowerPause implements AppendGate {
    static final long CONFIRM_NANOS = TimeUnit.SECONDS.toNanos(4);

    private static final Logger LOG = LoggerFactory.getLogger(FollowerPause.class);

    private final DiskWatch disk;
    private final ClusterDisks disks;
    private final Supplier<MetadataImage> image;
    private final Predicate<GroupId> isComplete;
    private final LongSupplier nanos;
    private final Map<GroupId, Pause> pauses = new ConcurrentHashMap<>();

    /** Whether messages would be deleted early if this node, too, were short. */
    private final AtomicBoolean wouldCauseTrim = new AtomicBoolean();

    private boolean logged;

    /** The request that did not fit. */
    private record Pause(long bytes, boolean committed, long confirmedNanos) {}

    FollowerPause(
            DiskWatch disk,
            ClusterDisks disks,
            Supplier<MetadataImage> image,
            Predicate<GroupId> isComplete,
            LongSupplier nanos) {
        this.isComplete = isComplete;
        this.disk = disk;
        this.disks = disks;
        this.image = image;
        this.nanos = nanos;
    }

    @Override
    public boolean admits(GroupId id, long bytes, boolean committed) {
        Pause pause = pauses.get(id);
        if (pause != null) {
            return nanos.getAsLong() - pause.confirmedNanos() > CONFIRM_NANOS;
        }
        if (committed && !wouldCauseTrim.get() && disks.hasPeerReports()) {
            // A catch-up can fill the disk between a peer's report and the next review.
            MetadataImage now = image.get();
            if (now.partition(id)
                    .filter(partition -> wouldBeTrimmed(partition, now))
                    .isPresent()) {
                wouldCauseTrim.set(true);
            }
        }
        if (mustPause(
                id,
                committed,
                disk.admitsCopy(bytes) && disk.roomBytes() >= margin(),
                disk.replication().take(bytes))) {
            pauses.put(id, new Pause(bytes, committed, nanos.getAsLong()));
            return false;
        }
        return true;
    }

    private long margin() {
        return wouldCauseTrim.get() ? disk.inFlightMargin() : 0;
    }

    private boolean mustPause(GroupId id, boolean committed, boolean fitsRoom, boolean fitsLog) {
        Partition partition =
                fitsRoom && fitsLog ? null : image.get().partition(id).orElse(null);
        if (partition == null) {
            return false;
        }
        Replica own = image.get().node(disks.nodeId()).map(Node::replica).orElse(null);
        if (own == null || !partition.replicas().contains(own)) {
            // A standby follows an active site that runs at the trim threshold, and needs the trims ahead in the log.
            return own != null
                    && partition.belongsTo(own.peer())
                    && !(fitsLog && image.get().isStandby(own.node()) && isComplete.test(id));
        }
        int minority = partition.replicas().size() / 2;
        if (!fitsLog) {
            return others(partition, ClusterDisks.Entry::isAmple) > minority;
        }
        // A node that is short already, or whose peers are being trimmed, needs the trims that are ahead in the log.
        return committed
                && wouldCauseTrim.get()
                && !disk.isShort()
                && others(partition, node -> !node.isAmple()) <= minority
                && others(partition, node -> !node.isFull()) > minority;
    }

    /** Ends the pauses that have lost their reason, and extends those that leaders confirm. Called by one thread. */
    void review() {
        boolean before = wouldCauseTrim.get();
        MetadataImage now = image.get();
        // If the gate sets the flag meanwhile, it may know of a newer report.
        wouldCauseTrim.compareAndSet(
                before,
                disks.hasPeerReports()
                        && now.partitions().values().stream().anyMatch(partition -> wouldBeTrimmed(partition, now)));
        pauses.entrySet()
                .removeIf(each -> !mustPause(
                        each.getKey(),
                        each.getValue().committed(),
                        disk.roomBytes() > each.getValue().bytes() + margin(),
                        disk.replication().left() > each.getValue().bytes()));
        for (ClusterDisks.Entry leader : disks.all()) {
            for (ReplicaName name : leader.status().getDispensableList()) {
                if (name.getNodeId() == disks.nodeId()) {
                    pauses.computeIfPresent(
                            ClusterDisks.id(name),
                            (id, pause) -> leader.heardNanos() - pause.confirmedNanos() > 0
                                    ? new Pause(pause.bytes(), pause.committed(), leader.heardNanos())
                                    : pause);
                }
            }
        }
        if (logged == pauses.isEmpty()) {
            logged = !logged;
            LOG.warn(
                    "disk: {} % in use; {}",
                    disk.usedPercent(),
                    logged
                            ? "replicas that no quorum needs are paused until there is room"
                            : "no replica is paused any more");
        }
    }

    /** Whether the partition would lose messages early if this node, too, were short of space. */
    private boolean wouldBeTrimmed(Partition partition, MetadataImage now) {
        return others(partition, node -> node.status().getBytesToFree() > 0)
                        == partition.replicas().size() / 2
                && partition.touches(disks.nodeId())
                && now.topic(partition.id().topicUid())
                        .map(Topic::config)
                        .filter(config -> config.mayDeleteConsumed()
                                && !config.localRetention().isOn())
                        .isPresent();
    }

    Set<GroupId> paused() {
        return Set.copyOf(pauses.keySet());
    }

    private long others(Partition partition, Predicate<ClusterDisks.Entry> test) {
        return partition.replicas().stream()
                .filter(replica -> replica.node() != disks.nodeId() && test.test(disks.of(replica.node())))
                .count();
    }
}
