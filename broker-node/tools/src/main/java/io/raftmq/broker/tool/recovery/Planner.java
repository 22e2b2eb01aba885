package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.cluster.identity.ClusterLineage;
import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.client.wire.proto.RecoveryCopy;
import io.raftmq.client.wire.proto.RecoveryGroup;
import io.raftmq.client.wire.proto.RecoveryNode;
import io.raftmq.client.wire.proto.RecoveryOutcome;
import io.raftmq.client.wire.proto.RecoveryPlacement;
import io.raftmq.client.wire.proto.RecoveryPlan;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.client.wire.proto.RecoverySurvivor;
import io.raftmq.meta.model.Replica;
import io.raftmq.meta.record.FeatureLevel;
import io.raftmq.store.GroupId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Decides from the survivors' surveys how each Raft group continues. Pure: the same surveys give the same plan. */
final class Planner {
    private static final int SUFFIX_BYTES = 4;
    private static final int MAX_METADATA_VOTERS = 5;

    private final SortedMap<Integer, RecoverySurvey> surveys;
    private final SortedMap<GroupId, Copies> copies;
    private final RecoverySurvey metadata;
    private final SurvivingSites sites;

    /** The survivors' Raft names, by node id. */
    private final SortedMap<Integer, String> peers = new TreeMap<>();

    /** Replicas that start empty, by node id. */
    private final Map<Integer, Integer> emptyStarts = new HashMap<>();

    private Planner(SortedMap<Integer, RecoverySurvey> surveys) {
        this.surveys = surveys;
        this.copies = Copies.of(surveys.values());
        this.metadata = newestMetadata(surveys);
        this.sites = new SurvivingSites(metadata, surveys.keySet());
    }

    /**
     * @param surveys of every node that the metadata knows and that is not lost, by node id
     * @throws RecoveryException if these nodes cannot be recovered
     */
    static RecoveryPlan plan(SortedMap<Integer, RecoverySurvey> surveys, SortedSet<Integer> lost) {
        return new Planner(surveys).plan(lost);
    }

    /** The survey of the node whose metadata continues. */
    static RecoverySurvey newestMetadata(SortedMap<Integer, RecoverySurvey> surveys) {
        Copies copies = Copies.of(surveys.values()).getOrDefault(GroupId.METADATA, Copies.NONE);
        for (int node : copies.nodes(RecoveryCopy::getCorrupt)) {
            throw new RecoveryException("the metadata on node " + node + " is corrupt ("
                    + copies.on(node).getUnusable()
                    + "), so that node cannot run again: name it as lost, and save its messages with raftmq dump");
        }
        return copies.source()
                .map(surveys::get)
                .orElseThrow(
                        () -> new RecoveryException(
                                "none of the nodes " + surveys.keySet()
                                        + " has a complete copy of the metadata: save their messages with raftmq dump, or restore a backup"));
    }

    private RecoveryPlan plan(SortedSet<Integer> lost) {
        if (metadata.getFeatureLevel() < FeatureLevel.RECOVERY) {
            throw new RecoveryException(
                    "recovery needs feature level " + FeatureLevel.RECOVERY + ", and the cluster is at level "
                            + metadata.getFeatureLevel() + ": save its messages with raftmq dump");
        }
        RecoveryPlan.Builder plan = RecoveryPlan.newBuilder()
                .setOldClusterId(metadata.getClusterId())
                .addAllLostNodes(lost)
                .setPromotedSite(sites.promoted())
                .setWithSites(!metadata.getActiveSite().isEmpty())
                .setFirstUnknownTopicUid(metadata.getNextTopicUid())
                .addAllAdopted(ForgottenGroups.among(surveys.values(), metadata));
        surveys.values().forEach(survey -> plan.addSurvivors(survivor(survey)));
        plan.addGroups(
                group(RecoveryPlacement.getDefaultInstance(), Objects.requireNonNull(copies.remove(GroupId.METADATA))));
        Set<Long> topics = new HashSet<>();
        for (RecoveryPlacement placement : metadata.getPartitionsList()) {
            Copies found = copies.remove(new GroupId(placement.getTopicUid(), placement.getPartition()));
            plan.addGroups(group(
                    placement,
                    found == null
                            ? Copies.NONE
                            : found.revived(placement.getTerm()).salvaged()));
            topics.add(placement.getTopicUid());
        }
        copies.forEach((id, found) -> {
            if (id.topicUid() >= metadata.getNextTopicUid() || topics.contains(id.topicUid())) { // else it was deleted
                plan.addGroups(RecoveryGroup.newBuilder()
                        .setTopicUid(id.topicUid())
                        .setPartition(id.partition())
                        .setOutcome(RecoveryOutcome.RECOVERY_FORGOTTEN)
                        .addAllSetAside(found.byNode().keySet()));
            }
        });
        if (metadata.getFeatureLevel() < FeatureLevel.LOST_ENTRIES
                && (surveys.values().stream().anyMatch(Planner::hasGaps)
                        || plan.getGroupsList().stream().anyMatch(RecoveryGroup::hasLoss))) {
            plan.setRaisedLevel(FeatureLevel.LOST_ENTRIES);
        }
        if (Math.max(metadata.getFeatureLevel(), plan.getRaisedLevel()) >= FeatureLevel.LOST_ENTRIES) {
            plan.getGroupsBuilderList()
                    .forEach(group -> group.setReusesOffsets(group.getOutcome() != RecoveryOutcome.RECOVERY_COMPLETE));
        }
        plan.setKeepsLowestCut(metadata.getFeatureLevel() >= FeatureLevel.CLASSIC_POSITIONS);
        String id = ClusterLineage.successor(
                metadata.getClusterId(),
                HexFormat.of().formatHex(Surveys.hash(plan.build()).toByteArray(), 0, SUFFIX_BYTES));
        if (id.length() > ClusterLineage.MAX_LENGTH) {
            throw new RecoveryException("this cluster was recovered too often: restore a backup into a new cluster");
        }
        return plan.setClusterId(id).build();
    }

    private static boolean hasGaps(RecoverySurvey survey) {
        return survey.getCopiesList().stream().anyMatch(copy -> copy.hasLoss() && !copy.getRevivable());
    }

    private RecoverySurvivor survivor(RecoverySurvey survey) {
        String peer = metadata.getNodesList().stream()
                .filter(node -> node.getId() == survey.getNodeId()
                        && node.getDirectory().equals(survey.getDirectory())
                        && survey.getClusterId().equals(metadata.getClusterId()))
                .map(RecoveryNode::getPeer)
                .findFirst()
                .orElseThrow(() -> new RecoveryException("the data directory of node " + survey.getNodeId()
                        + " is not the one that the metadata on node " + metadata.getNodeId()
                        + " knows: check its data.dir, or stop it and name it as lost if the metadata lists its id"));
        peers.put(survey.getNodeId(), peer);
        return RecoverySurvivor.newBuilder()
                .setNodeId(survey.getNodeId())
                .setPeer(peer)
                .setSurveyHash(Surveys.hash(survey))
                .build();
    }

    private RecoveryGroup group(RecoveryPlacement placement, Copies found) {
        RecoveryGroup.Builder group = RecoveryGroup.newBuilder()
                .setTopicUid(placement.getTopicUid())
                .setPartition(placement.getPartition())
                .setTopic(placement.getTopic())
                .setTerm(Math.max(placement.getTerm(), found.highestTerm()) + PartitionJumps.TERMS);
        if (placement.getRestoring() || placement.getOffline()) { // its data is in the backup
            return group.setOutcome(RecoveryOutcome.RECOVERY_OFFLINE)
                    .setGoesOffline(!placement.getOffline())
                    .build();
        }
        Predicate<Integer> home = sites.home(placement);
        found.source(home)
                .ifPresentOrElse(
                        source -> {
                            continueFrom(source, found, group);
                            if (!metadata.getActiveSite().isEmpty()) {
                                handleIncompleteCopies(found, group);
                            }
                            if (!sites.promoted().isEmpty()) {
                                promoteLearners(placement, found, group);
                            }
                        },
                        () -> startEmpty(found, home, group));
        if (placement.getTopicUid() != GroupId.METADATA.topicUid()) {
            if (group.getOutcome() != RecoveryOutcome.RECOVERY_COMPLETE) {
                found.nodes(copy -> !Copies.isUsable(copy)).stream()
                        .filter(node -> !group.getCopiedAgainList().contains(node))
                        .forEach(group::addSetAside);
            }
            group.addAllTargets(targets(placement, found, group));
        }
        return group.build();
    }

    private void continueFrom(int source, Copies found, RecoveryGroup.Builder group) {
        RecoveryCopy log = found.on(source);
        RecoveryCopy certain = found.mostApplied().orElseThrow();
        List<Integer> members = found.nodes(copy -> Copies.isUsable(copy) && copy.getMember());
        List<Integer> whole = members.stream()
                .filter(node -> !found.on(node).getMayHaveLostEntries())
                .toList();
        boolean majority = members.contains(source)
                && !log.getRevivable()
                && log.getLoss().getUnappliedEntries() == 0
                && isMajority(whole, log.getVotersList())
                && (log.getOldVotersCount() == 0 || isMajority(whole, log.getOldVotersList()));
        group.setArchived(!found.nodes(RecoveryCopy::getArchived).isEmpty());
        if (log.hasLoss()) {
            group.setLoss(log.getLoss());
        }
        for (int node : found.nodes(Copies::isUsable)) {
            if (found.canFollow(node, source)) {
                group.addUsable(node);
            } else {
                group.addCopiedAgain(node);
            }
        }
        group.setOutcome(majority ? RecoveryOutcome.RECOVERY_COMPLETE : RecoveryOutcome.RECOVERY_UNCERTAIN)
                .setSource(source)
                .setAfterIndex(log.getLastIndex())
                .setAfterTerm(log.getLastTerm())
                .setCertainEndOffset(certain.getEndOffset())
                .setCertainTimeMs(certain.getTimeMs())
                .setLogEndOffset(log.getLogEndOffset())
                .setNextHeldId(log.getNextHeldId())
                .setLaterEntries(Math.max(
                        0,
                        log.getLastIndex()
                                - certain.getAppliedIndex()
                                - log.getLoss().getUnappliedEntries()))
                .addVoters(source);
        members.stream()
                .filter(node -> node != source && log.getVotersList().contains(peers.get(node)))
                .forEach(group::addVoters);
    }

    private static void handleIncompleteCopies(Copies found, RecoveryGroup.Builder group) {
        RecoveryCopy log = found.on(group.getSource());
        group.setIncomplete(!log.getMember() || log.getMissingEntries() > 0);
        if (log.getMissingEntries() > 0) { // its state's offset and time say nothing about its messages
            group.clearCertainTimeMs();
            log.getLoss().getOffsetsList().stream()
                    .findFirst()
                    .ifPresent(lost -> group.setCertainEndOffset(lost.getFirst()));
        }
        if (group.getOutcome() != RecoveryOutcome.RECOVERY_COMPLETE) {
            group.addAllCopiedAgain(found.supersededBy(group.getSource()));
        }
    }

    /** Learners with a complete copy vote from the start, so that new entries do not depend on one disk. */
    private static void promoteLearners(RecoveryPlacement placement, Copies found, RecoveryGroup.Builder group) {
        int wanted = placement.getTopicUid() == GroupId.METADATA.topicUid()
                ? MAX_METADATA_VOTERS
                : placement.getNodesCount();
        for (int node : group.getUsableList()) {
            if (group.getVotersCount() < wanted
                    && found.on(node).getMember()
                    && !group.getVotersList().contains(node)) {
                group.addVoters(node);
            }
        }
    }

    private boolean isMajority(List<Integer> nodes, List<String> voters) {
        return nodes.stream().map(peers::get).filter(voters::contains).count() > voters.size() / 2;
    }

    private void startEmpty(Copies found, Predicate<Integer> home, RecoveryGroup.Builder group) {
        surveys.keySet().stream()
                .filter(home)
                .filter(node -> !found.byNode().containsKey(node))
                .min(Comparator.comparing(node -> emptyStarts.getOrDefault(node, 0)))
                .ifPresentOrElse(
                        node -> {
                            emptyStarts.merge(node, 1, Integer::sum);
                            group.setOutcome(RecoveryOutcome.RECOVERY_EMPTY)
                                    .setSource(node)
                                    .addVoters(node);
                        },
                        () -> group.setOutcome(RecoveryOutcome.RECOVERY_OFFLINE).setGoesOffline(true));
    }

    /** As many replicas as before. A lost one's place goes to a voter that the metadata does not list, or stays vacant. */
    private List<Integer> targets(RecoveryPlacement placement, Copies found, RecoveryGroup.Builder group) {
        Predicate<Integer> home = sites.home(placement);
        Deque<Integer> unlisted = new ArrayDeque<>(group.getVotersList());
        unlisted.removeIf(home.negate());
        unlisted.removeAll(placement.getNodesList());
        List<Integer> unusable = found.nodes(RecoveryCopy::getCorrupt);
        Predicate<Integer> able = node -> peers.containsKey(node)
                && !unusable.contains(node)
                && !group.getSetAsideList().contains(node);
        if (group.getSource() != 0
                && unlisted.isEmpty()
                && placement.getNodesList().stream().noneMatch(able)) {
            // Only the standby has a copy. It leads until a node of the active site has taken over.
            unlisted.add(peers.keySet().stream()
                    .filter(able.and(home))
                    .min(Comparator.comparing(node -> emptyStarts.getOrDefault(node, 0)))
                    .orElse(group.getSource()));
            emptyStarts.merge(unlisted.element(), 1, Integer::sum);
        }
        List<Integer> targets = new ArrayList<>();
        for (int node : placement.getNodesList()) {
            targets.add(able.test(node) ? node : unlisted.isEmpty() ? Replica.UNKNOWN_NODE : unlisted.remove());
        }
        return targets;
    }
}
