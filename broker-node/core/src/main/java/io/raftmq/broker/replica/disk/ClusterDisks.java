package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.host.ByteBudget;
import io.raftmq.broker.replica.host.PeerSpace;
import io.raftmq.client.wire.proto.DiskLevel;
import io.raftmq.client.wire.proto.DiskStatus;
import io.raftmq.client.wire.proto.ReplicaName;
import io.raftmq.client.wire.proto.StoreAccess;
import io.raftmq.client.wire.proto.TrimTarget;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Node;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/** The latest status of each node's disk, this node's included. A node that has not reported lately counts as having room. Thread-safe. */
public final class ClusterDisks implements PeerSpace {
    private static final long VALID_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final Entry UNKNOWN =
            Entry.of(DiskStatus.newBuilder().setSendBytes(Long.MAX_VALUE).build(), 0);

    private final int nodeId;
    private final Supplier<MetadataImage> image;
    private final LongSupplier nanos;
    private final Map<Integer, Entry> byNode = new ConcurrentHashMap<>();

    /** A status, indexed. */
    record Entry(
            DiskStatus status,
            Map<GroupId, TrimTarget> trims,
            Set<GroupId> paused,
            ByteBudget sends,
            ByteBudget tierSends,
            long heardNanos) {
        static Entry of(DiskStatus status, long nowNanos) {
            Map<GroupId, TrimTarget> trims = new HashMap<>();
            status.getTrimsList()
                    .forEach(trim -> trims.put(new GroupId(trim.getTopicUid(), trim.getPartition()), trim));
            ByteBudget sends = new ByteBudget();
            sends.set(status.getSendBytes());
            ByteBudget tierSends = new ByteBudget();
            tierSends.set(status.getTierSendBytes());
            return new Entry(
                    status,
                    trims,
                    status.getPausedList().stream().map(ClusterDisks::id).collect(Collectors.toSet()),
                    sends,
                    tierSends,
                    nowNanos);
        }

        /** Takes a send to a tiered partition from the node's budget. Without that, the partition may still fill its share. */
        boolean admitsTiered(long unarchived, int bytes) {
            return status.getTierShareBytes() == 0 || tierSends.take(bytes) || unarchived < status.getTierShareBytes();
        }

        /** Whether a tiered partition should upload now, before its sends of this size are refused. */
        boolean needsUpload(long unarchived, int bytes) {
            return status.getTierShareBytes() > 0
                    && tierSends.left() <= bytes
                    && unarchived > status.getTierShareBytes() / 2;
        }

        boolean hasBetterStoreThan(Entry other) {
            return other.status.getStore() != StoreAccess.STORE_UNKNOWN
                    && status.getStoreValue() > other.status.getStoreValue();
        }

        boolean isAmple() {
            return status.getLevel() == DiskLevel.DISK_AMPLE;
        }

        boolean isFull() {
            return status.getLevel() == DiskLevel.DISK_EXHAUSTED;
        }
    }

    public ClusterDisks(int nodeId, Supplier<MetadataImage> image, LongSupplier nanos) {
        this.nodeId = nodeId;
        this.image = image;
        this.nanos = nanos;
    }

    static GroupId id(ReplicaName name) {
        return new GroupId(name.getTopicUid(), name.getPartition());
    }

    static ReplicaName name(GroupId id, int node) {
        return ReplicaName.newBuilder()
                .setTopicUid(id.topicUid())
                .setPartition(id.partition())
                .setNodeId(node)
                .build();
    }

    int nodeId() {
        return nodeId;
    }

    /** Ignores a status that is not newer than the known one. After a node's restart, the known one expires. */
    void heard(DiskStatus status) {
        byNode.compute(
                status.getNodeId(),
                (node, known) -> known != null && known.status().getSequence() >= status.getSequence()
                        ? known
                        : Entry.of(status, nanos.getAsLong()));
    }

    void expire() {
        long now = nanos.getAsLong();
        byNode.values()
                .removeIf(entry -> entry.status().getNodeId() != nodeId && now - entry.heardNanos() > VALID_NANOS);
    }

    Collection<Entry> all() {
        return byNode.values();
    }

    /** False in a cluster where no node is running out of space. */
    boolean hasPeerReports() {
        return byNode.size() > 1;
    }

    boolean isKnown(PeerAddress peer) {
        return byNode.containsKey(nodeAt(peer));
    }

    Entry of(int node) {
        return byNode.getOrDefault(node, UNKNOWN);
    }

    Entry of(PeerAddress peer) {
        return of(nodeAt(peer));
    }

    Entry own() {
        return of(nodeId);
    }

    /** Whether the peer would not hand a leadership back for lack of space. */
    boolean keepsLeaderships(PeerAddress peer) {
        return mayLead(peer) || of(peer).status().getLevel() == DiskLevel.DISK_TIGHT;
    }

    private int nodeAt(PeerAddress peer) {
        return image.get().nodeAt(peer).map(Node::id).orElse(Replica.UNKNOWN_NODE);
    }

    @Override
    public boolean mayLead(PeerAddress peer) {
        return of(peer).isAmple() || (!of(peer).isFull() && !own().isAmple());
    }

    @Override
    public boolean lacksStore(PeerAddress peer) {
        return own().hasBetterStoreThan(of(peer));
    }

    @Override
    public boolean isPaused(PeerAddress peer, GroupId id) {
        return of(peer).paused().contains(id);
    }
}
