package io.raftmq.broker.replica.host;

import io.raftmq.broker.cluster.PartitionReports;
import io.raftmq.broker.partition.model.Retention;
import io.raftmq.broker.replica.runtime.Audience;
import io.raftmq.broker.replica.runtime.PartitionRuntime;
import io.raftmq.broker.replica.runtime.Partitions;
import io.raftmq.broker.replica.runtime.Retentions;
import io.raftmq.broker.replica.runtime.Subscribers;
import io.raftmq.meta.model.MetadataImage;
import io.raftmq.meta.model.Topic;
import io.raftmq.meta.placement.LeaderBalance;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * What this node does for the partitions it leads, besides serving: reports them, leads them to the membership that the
 * metadata wants, hands leadership to preferred leaders, applies retention, drops deleted consumer groups. Everything is
 * decided from the newest image against what is, so nothing is lost with a report or a step that failed. Owned by the
 * host's thread.
 */
final class LeaderDuties {

    private static final long TRANSFER_LAG = 1_000;

    private final int nodeId;
    private final Partitions partitions;
    private final PeerSpace peers;
    private final MembershipMover mover;
    private final DeletedGroups deletedGroups = new DeletedGroups();
    private final SubscribedGroups subscribed = new SubscribedGroups();

    private final LongSupplier monotonicNanos;
    private final LeadAttempts attempts = new LeadAttempts();
    private final TransferRound round = new TransferRound();
    private MetadataImage planned = MetadataImage.EMPTY;
    private List<LeaderBalance.Transfer> transfers = List.of();

    LeaderDuties(
            int nodeId, Partitions partitions, PartitionReports reports, PeerSpace peers, LongSupplier monotonicNanos) {

        this.nodeId = nodeId;
        this.partitions = partitions;
        this.mover = new MembershipMover(nodeId, peers, reports::report, id -> {
            PartitionRuntime leaving = partitions.get(id);
            if (leaving != null) {
                var unused = leaving.stopDeferring();
            }
        });
        this.peers = peers;

        this.monotonicNanos = monotonicNanos;
    }

    /** Reports and leads on those of {@code changed} that are led here, and has all partitions forget deleted consumer groups. */
    void attend(MetadataImage image, Set<GroupId> changed) {
        if (!changed.isEmpty() || deletedGroups.isDue(image)) {
            deletedGroups.attend(partitions.all(), image);
        }
        // Apart from the look at all of them, for the same reason as the host's starts.
        changed.stream().filter(id -> needsAttention(image, id)).toList().forEach(id -> attend(image, id));
    }

    /** Whether the partition is led here, and has yet to be reported or moved. */
    boolean needsAttention(MetadataImage image, GroupId id) {
        PartitionRuntime runtime = partitions.get(id);
        if (runtime == null) {
            return false;
        }
        long term = runtime.status().servingTerm();
        return term > 0
                && image.partition(runtime.id())
                        .filter(known -> !known.isAtRest(term, runtime.status().reportVersion()))
                        .isPresent();
    }

    /** Reports and leads on one partition, if it is led here. */
    void attend(MetadataImage image, GroupId id) {
        PartitionRuntime runtime = partitions.get(id);
        if (runtime != null) {
            attend(image, runtime);
        }
    }

    private static boolean isStandby(MetadataImage image, PeerAddress peer) {
        return image.nodeAt(peer)
                .filter(node -> node.peer().equals(peer) && image.sites().isStandby(node))
                .isPresent();
    }

    private void attend(MetadataImage image, PartitionRuntime runtime) {
        RaftGroup group = runtime.group();
        long term = runtime.status().servingTerm();
        long version = runtime.status().reportVersion();
        if (group != null && term > 0) {
            image.partition(runtime.id())
                    .ifPresent(known -> mover.attend(group, known, term, version, peer -> isStandby(image, peer)));
        }
    }

    /**
     * Hands some partitions to their preferred leaders; the others follow in later rounds.
     *
     * @return whether more may be due soon: the round was full, or the last one is not over
     */
    boolean balance(MetadataImage image) {
        attempts.forget(id -> partitions.get(id) == null);
        long now = monotonicNanos.getAsLong();
        List<LeaderBalance.Transfer> due = transfers(image);
        if (!round.tryBegin(due.stream().map(LeaderBalance.Transfer::group), now)) {
            return true;
        }
        for (LeaderBalance.Transfer transfer : due) {
            PartitionRuntime runtime = partitions.get(transfer.group());
            RaftGroup group = runtime == null ? null : runtime.group();
            if (!peers.mayLead(transfer.to())
                    || (group != null && group.avoidsLeadership(transfer.to()))
                    || (runtime != null && runtime.isTiered(image) && peers.lacksStore(transfer.to()))) {
                attempts.reset(transfer.group()); // the lead returns as soon as the peer can take it
                continue;
            }
            if (runtime != null
                    && group != null
                    && group.isLeader()
                    && group.lag(transfer.to()).map(lag -> lag <= TRANSFER_LAG).orElse(false)
                    && group.hasSteadyDisk(transfer.to())
                    && attempts.begin(transfer, runtime.status().servingTerm(), now)) {
                runtime.handOver(transfer.to());
                round.add(transfer.group());
            }
            if (round.isFull()) {
                return true;
            }
        }
        return false;
    }

    @SuppressWarnings("ReferenceEquality") // images share the maps that have not changed
    private List<LeaderBalance.Transfer> transfers(MetadataImage image) {
        if (image.partitions() != planned.partitions() || image.nodes() != planned.nodes()) {
            transfers = LeaderBalance.transfers(image, nodeId);
        }
        planned = image;
        return transfers;
    }

    /** Lets go of what need not be kept, on the replicas of {@code whose} partitions that are hosted here. Nothing expires by stale settings. */
    void applyRetention(boolean fresh, MetadataImage image, Predicate<GroupId> whose) {
        Retentions retentions = new Retentions(image);

        for (PartitionRuntime runtime : partitions.all()) {
            if (!whose.test(runtime.id())) {
                continue;
            }
            Topic topic = image.topic(runtime.id().topicUid()).orElse(null);
            RaftGroup group = runtime.group();
            if (topic != null && group != null) {
                if (fresh) {
                    runtime.expireKeys(topic.config().dedupeWindowMs());
                }
                runtime.applyRetention(
                        fresh ? retentions.of(topic) : Retention.UNLIMITED,
                        Subscribers.of(image, runtime.id().topicUid()),
                        () -> Audience.firstVersions(subscribed.to(topic.name(), image), topic.name()));
            }
        }
    }
}
