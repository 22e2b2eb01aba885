package io.raftmq.broker.replica.disk;

import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.client.wire.proto.ReplicaName;
import io.raftmq.client.wire.text.Counts;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import io.raftmq.store.raft.RaftStore;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What this node's leaders do about short disks: leave their own, and tell paused followers whether they are needed. Used by one thread. */
final class LeadersUnderPressure {
    private static final Logger LOG = LoggerFactory.getLogger(LeadersUnderPressure.class);
    private static final int TRANSFERS_PER_ROUND = 100;

    /** A transfer that fails stops the partition for a second. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final RaftStore store;
    private final Partitions partitions;
    private final ClusterDisks disks;
    private final Map<GroupId, Long> triedNanos = new HashMap<>();

    LeadersUnderPressure(RaftStore store, Partitions partitions, ClusterDisks disks) {
        this.store = store;
        this.partitions = partitions;
        this.disks = disks;
    }

    /** To be called while this node is short of space. */
    void handOver(long nowNanos) {
        triedNanos.values().removeIf(tried -> nowNanos - tried > RETRY_NANOS);
        int before = triedNanos.size();
        store.group(GroupId.METADATA).ifPresent(group -> handOver(group, group::transferLeadership, nowNanos));
        for (PartitionRuntime runtime : partitions.all()) {
            RaftGroup group = runtime.group();
            if (group != null && triedNanos.size() - before < TRANSFERS_PER_ROUND) {
                handOver(group, runtime::handOver, nowNanos);
            }
        }
        if (triedNanos.size() > before) {
            LOG.info(
                    "disk: this node is short of space and hands over {}",
                    Counts.of(triedNanos.size() - before, "leadership"));
        }
    }

    private void handOver(RaftGroup group, Function<PeerAddress, CompletableFuture<Void>> transfer, long nowNanos) {
        if (!group.isLeader() || triedNanos.containsKey(group.id())) {
            return;
        }
        List<PeerAddress> able = group.membership().voters().stream()
                .filter(peer -> !peer.equals(group.self()) && canStore(group, peer) && group.isCaughtUp(peer))
                .sorted(Comparator.comparing(PeerAddress::toString))
                .toList();
        List<PeerAddress> ample = able.stream()
                .filter(peer -> disks.isKnown(peer) && disks.of(peer).isAmple())
                .toList();
        boolean quorum = able.size() > group.membership().voters().size() / 2;
        List<PeerAddress> successors = ample.isEmpty() && quorum && disks.own().isFull() ? able : ample;
        // Without a quorum that can write, a successor could not even begin to serve reads.
        if (!successors.isEmpty() && (quorum || store.logSpace().takesEntries())) {
            triedNanos.put(group.id(), nowNanos);
            var unused = transfer.apply(successors.get(Math.floorMod(group.id().hashCode(), successors.size())));
        }
    }

    /** The paused replicas of other nodes that partitions led here commit without. */
    List<ReplicaName> dispensable(MetadataImage image) {
        List<ReplicaName> names = new ArrayList<>();
        for (ClusterDisks.Entry entry : disks.all()) {
            image.node(entry.status().getNodeId())
                    .ifPresent(node -> entry.paused().stream()
                            .filter(id -> store.group(id)
                                    .filter(group -> commitsWithout(group, node.peer()))
                                    .isPresent())
                            .forEach(id -> names.add(ClusterDisks.name(id, node.id()))));
        }
        return names;
    }

    private boolean commitsWithout(RaftGroup group, PeerAddress paused) {
        if (!group.isLeader() || !group.membershipSettled()) {
            return false;
        }
        Set<PeerAddress> voters = group.membership().voters();
        return !voters.contains(paused)
                || voters.stream()
                                .filter(peer -> peer.equals(group.self()) || canStore(group, peer))
                                .count()
                        > voters.size() / 2;
    }

    private boolean canStore(RaftGroup group, PeerAddress peer) {
        return !disks.of(peer).isFull() && !disks.isPaused(peer, group.id()) && group.keepsUp(peer);
    }
}
