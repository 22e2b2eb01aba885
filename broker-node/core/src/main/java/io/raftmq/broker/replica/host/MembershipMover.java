package io.raftmq.broker.replica.host;

import io.raftmq.client.wire.proto.PartitionReport;
import io.raftmq.meta.model.Partition;
import io.raftmq.meta.placement.MembershipPlan;
import io.raftmq.meta.placement.MembershipStep;
import io.raftmq.store.CopyLag;
import io.raftmq.store.GroupId;
import io.raftmq.store.Membership;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.RaftGroup;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Leads groups from the membership they have to the one the metadata wants, a step at a time, and tells the metadata how
 * far they got; what the next step is follows from what is committed, so any leader can go on at any time.
 *
 * <pre>
 *   report --the image shows the report--> step --done, or failed--> report
 * </pre>
 *
 * <p>A node erases its replica when it is in none of the metadata's lists of a partition, so two rules keep the lists true:
 *
 * <ul>
 *   <li>A step is taken only while the image shows this leader's own last report: from then on every report of an earlier
 *       leader is refused, and no older goal is pursued.
 *   <li>Nothing is reported while a step is under way or a change of the membership is in the log and not committed. A
 *       newcomer that is to vote is in no list for a moment (it is no learner any more and no voter yet); were that
 *       reported and the move cancelled, its node would erase a replica that is about to vote, and to acknowledge.
 * </ul>
 */
final class MembershipMover {
    private static final Logger LOG = LoggerFactory.getLogger(MembershipMover.class);

    private final int nodeId;
    private final PeerSpace peers;
    private final BiConsumer<GroupId, PartitionReport> reports;
    private final Consumer<GroupId> leaving;
    private final Set<GroupId> underWay = ConcurrentHashMap.newKeySet();

    /** Groups whose reports the metadata refuses; logged once. */
    private final Set<GroupId> refused = ConcurrentHashMap.newKeySet();

    /**
     * @param reports told what the metadata should know of a group that this node leads
     * @param leaving told of a group just before this node, its leader, begins to leave its voters
     */
    MembershipMover(
            int nodeId, PeerSpace peers, BiConsumer<GroupId, PartitionReport> reports, Consumer<GroupId> leaving) {
        this.leaving = leaving;
        this.peers = peers;
        this.nodeId = nodeId;
        this.reports = reports;
    }

    /**
     * Reports the group, or takes its next step, or does neither while one is under way. Returns at once.
     *
     * @param known what the newest image says of it
     * @param term in which this node leads it
     * @param version rises with each change of its membership; read before this is called, so that a report never claims
     *     to be newer than it is
     * @param isStandby whether a peer is a current node of the standby site
     */
    void attend(RaftGroup group, Partition known, long term, long version, Predicate<PeerAddress> isStandby) {
        if (underWay.contains(group.id()) || !group.membershipSettled()) {
            return;
        }
        long index = group.membershipIndex(term);
        if (index < 0) {
            return; // deposed, and not told yet: the index is its successor's to report
        }
        Membership membership = group.membership();
        if (known.shows(term, version)) {
            step(group, membership, known, isStandby);
        } else if (!known.knowsBetter(term, version) && known.goesBack(term, index)) {
            if (refused.add(group.id())) {
                LOG.error(
                        "node {}: group {}: this leader lacks committed entries: its membership has index {}, and index {} was"
                                + " committed before. The partition is not moved and no replica is erased on its report",
                        nodeId,
                        group.id(),
                        index,
                        known.configurationIndex());
            }
        } else if (!membership.voters().isEmpty()) {
            reports.accept(group.id(), report(group.id(), membership, index, term, version));
        }
    }

    private void step(RaftGroup group, Membership membership, Partition wanted, Predicate<PeerAddress> isStandby) {
        MembershipStep step = MembershipPlan.nextStep(
                membership,
                wanted.goalVoters(),
                learners(group, membership, wanted, isStandby),
                peer -> group.isCaughtUp(peer) && group.isReachable(peer) && !peers.isPaused(peer, group.id()));
        if (wanted.isRebuilding()
                && step instanceof MembershipStep.ChangeVoters change
                && !leavesMajority(group, membership, change.voters())) {
            return;
        }
        if (step instanceof MembershipStep.Done || step instanceof MembershipStep.Wait) {
            return;
        }
        LOG.info("node {}: group {}: membership step {}", nodeId, group.id(), step);
        if (step instanceof MembershipStep.ChangeVoters change
                && !change.voters().contains(group.self())) {
            leaving.accept(group.id());
        }
        underWay.add(group.id());
        carryOut(group, step).whenComplete((done, failure) -> {
            underWay.remove(group.id());
            if (failure != null) {
                LOG.warn(
                        "node {}: group {}: membership step {} failed and will be retried: {}",
                        nodeId,
                        group.id(),
                        step,
                        failure.getMessage());
            }
        });
    }

    /** The wanted learners. Standby copies that are being replaced stay until a wanted one is complete. */
    private static Set<PeerAddress> learners(
            RaftGroup group, Membership now, Partition wanted, Predicate<PeerAddress> isStandby) {
        Set<PeerAddress> goal = wanted.goalLearners();
        if (goal.isEmpty()
                || goal.stream()
                        .filter(group::isReachable)
                        .flatMap(peer -> group.copyLag(peer).stream())
                        .anyMatch(CopyLag::complete)) {
            return goal;
        }
        Set<PeerAddress> all = new HashSet<>(goal);
        now.learners().stream().filter(isStandby).forEach(all::add);
        all.removeAll(wanted.goalVoters());
        return all;
    }

    /** A replica is left out only while the others, by themselves, store what a majority of today's voters must. */
    private static boolean leavesMajority(RaftGroup group, Membership now, Set<PeerAddress> staying) {
        long current = staying.stream()
                .filter(peer -> peer.equals(group.self()) || group.keepsUp(peer))
                .count();
        return current == staying.size() || current > now.voters().size() / 2;
    }

    private static CompletableFuture<Void> carryOut(RaftGroup group, MembershipStep step) {
        if (step instanceof MembershipStep.AddLearners add) {
            return group.addLearners(add.learners());
        }
        if (step instanceof MembershipStep.RemoveLearners remove) {
            return group.removeLearners(remove.learners());
        }
        // Promoted learners stop being learners first; the group does that itself.
        return group.changeVoters(((MembershipStep.ChangeVoters) step).voters());
    }

    private static PartitionReport report(GroupId id, Membership membership, long index, long term, long version) {
        return PartitionReport.newBuilder()
                .setTopicUid(id.topicUid())
                .setPartition(id.partition())
                .setTerm(term)
                .setVersion(version)
                .setConfigurationIndex(index)
                .addAllVoters(texts(membership.voters()))
                .addAllLearners(texts(membership.learners()))
                .build();
    }

    private static List<String> texts(Set<PeerAddress> peers) {
        return peers.stream().map(PeerAddress::toString).sorted().toList();
    }
}
