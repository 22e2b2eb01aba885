package io.raftmq.broker.tool.recovery;

import io.raftmq.broker.partition.PartitionJumps;
import io.raftmq.client.wire.proto.RecoveryCopy;
import io.raftmq.client.wire.proto.RecoveryGap;
import io.raftmq.client.wire.proto.RecoverySurvey;
import io.raftmq.client.wire.proto.RecoveryTerm;
import io.raftmq.store.GroupId;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** The survivors' copies of one Raft group, by node id, and what follows from them. Pure. */
record Copies(SortedMap<Integer, RecoveryCopy> byNode) {
    static final Copies NONE = new Copies(Collections.emptySortedMap());

    static SortedMap<GroupId, Copies> of(Collection<RecoverySurvey> surveys) {
        SortedMap<GroupId, Copies> groups = new TreeMap<>();
        for (RecoverySurvey survey : surveys) {
            for (RecoveryCopy copy : survey.getCopiesList()) {
                groups.computeIfAbsent(
                                new GroupId(copy.getTopicUid(), copy.getPartition()), id -> new Copies(new TreeMap<>()))
                        .byNode()
                        .put(survey.getNodeId(), copy);
            }
        }
        return groups;
    }

    RecoveryCopy on(int node) {
        return Objects.requireNonNull(byNode.get(node));
    }

    List<Integer> nodes(Predicate<RecoveryCopy> which) {
        return byNode.keySet().stream().filter(node -> which.test(on(node))).toList();
    }

    static boolean isUsable(RecoveryCopy copy) {
        return copy.getUnusable().isEmpty();
    }

    /**
     * Decides about the copies that release 0.2.0 set aside. They are usable unless the partition has continued without them.
     *
     * @param knownTerm the partition's term in the metadata
     */
    Copies revived(long knownTerm) {
        boolean continued =
                !nodes(copy -> isUsable(copy) && !copy.getRevivable()).isEmpty();
        SortedMap<Integer, RecoveryCopy> decided = new TreeMap<>(byNode);
        decided.replaceAll((node, copy) ->
                copy.getRevivable() && (continued || knownTerm > copy.getLastTerm() + PartitionJumps.TERMS / 2)
                        ? copy.toBuilder()
                                .setUnusable("an earlier recovery set it aside")
                                .setCorrupt(true)
                                .build()
                        : copy);
        return new Copies(decided);
    }

    /** Unless a copy is usable, the incomplete one with the longest log becomes so. The entries that it lacks are given up. */
    Copies salvaged() {
        SortedMap<Integer, RecoveryCopy> decided = new TreeMap<>(byNode);
        if (nodes(Copies::isUsable).isEmpty()) {
            nodes(RecoveryCopy::getSalvageable).stream()
                    .max(Comparator.comparingLong(this::lastReceived))
                    .ifPresent(node -> decided.put(
                            node, on(node).toBuilder().clearUnusable().build()));
        }
        return new Copies(decided);
    }

    /** The incomplete copies that have no entry beyond the source's. Their states may be ahead of it, so they cannot follow it. */
    List<Integer> supersededBy(int source) {
        return nodes(copy -> !isUsable(copy)
                        && !copy.getCorrupt()
                        && (copy.getMissingEntries() > 0 || copy.getTopicUid() == GroupId.METADATA.topicUid()))
                .stream()
                .filter(node -> lastReceived(node) <= lastReceived(source))
                .toList();
    }

    private long lastReceived(int node) {
        return on(node).getLastIndex() - on(node).getMissingEntries();
    }

    /** A node that has applied an entry which the source has lost and not applied. It loses less, once it has the source's log. */
    Optional<Integer> better(int source) {
        RecoveryCopy log = on(source);
        return nodes(copy -> isUsable(copy)
                        && copy.getMember()
                        && copy.getRevivable() == log.getRevivable()
                        && log.getGapsList().stream()
                                .anyMatch(gap -> gap.getFirstIndex() > log.getAppliedIndex()
                                        && gap.getFirstIndex() <= copy.getAppliedIndex()))
                .stream()
                .max(Comparator.comparingLong(node -> on(node).getAppliedIndex()));
    }

    /** The index up to which the log of a {@link #better} node is known to agree with the source's. */
    long lastCommon(int node, int source) {
        RecoveryCopy copy = on(node);
        RecoveryCopy log = on(source);
        long index = Math.min(copy.getLastIndex(), log.getLastIndex());
        while (index > copy.getAppliedIndex()
                && (termAt(copy, index) != termAt(log, index) || isLost(copy, index) || isLost(log, index))) {
            index--;
        }
        return index;
    }

    boolean lacksOnlyIntactEnd(int node, int source) {
        long end = on(node).getLastIndex();
        return lastCommon(node, source) == end
                && on(source).getGapsList().stream().allMatch(gap -> gap.getLastIndex() <= end);
    }

    static boolean isLost(RecoveryCopy copy, long index) {
        return copy.getGapsList().stream().anyMatch(gap -> gap.getFirstIndex() <= index && index <= gap.getLastIndex());
    }

    /** The usable copy that has applied most: up to there the history is certain. */
    Optional<RecoveryCopy> mostApplied() {
        return byNode.values().stream()
                .filter(Copies::isUsable)
                .max(Comparator.comparingLong(RecoveryCopy::getAppliedIndex));
    }

    /**
     * The node whose log continues: the most up to date by Raft's rule, among those that have every entry known to be committed.
     * In a minority the first does not imply the second: a deposed leader's entry may have a higher term than the committed one.
     */
    Optional<Integer> source() {
        return source(node -> true);
    }

    /** The same, preferring certain nodes among equal logs. */
    Optional<Integer> source(Predicate<Integer> preferred) {
        return mostApplied()
                .flatMap(certain ->
                        nodes(copy -> isUsable(copy)
                                        && contains(copy, certain.getAppliedIndex(), certain.getAppliedTerm()))
                                .stream()
                                .max(Comparator.comparingLong((Integer node) -> on(node).getLastTerm())
                                        .thenComparingLong(node -> on(node).getLastIndex())
                                        .thenComparing(node -> on(node).getMember())
                                        .thenComparingLong(
                                                node -> -on(node).getLoss().getUnappliedEntries())
                                        .thenComparing(preferred::test)));
    }

    /** Whether a usable copy can follow the source's log without replaying an entry that is given up. */
    boolean canFollow(int node, int source) {
        RecoveryCopy log = on(source);
        long lastLost = log.getGapsList().stream()
                .mapToLong(RecoveryGap::getLastIndex)
                .reduce(log.getLastTombstone(), Math::max);
        return node == source
                || (log.getLoss().getUnappliedEntries() == 0
                        && on(node).getLoss().getUnappliedEntries() == 0
                        && on(node).getAppliedIndex() >= lastLost);
    }

    long highestTerm() {
        return byNode.values().stream()
                .mapToLong(RecoveryCopy::getHighestTerm)
                .max()
                .orElse(0);
    }

    private static boolean contains(RecoveryCopy copy, long index, long indexTerm) {
        return copy.getLastIndex() >= index && termAt(copy, index) == indexTerm;
    }

    /** -1 below the applied index. */
    static long termAt(RecoveryCopy copy, long index) {
        long term = -1;
        for (RecoveryTerm run : copy.getTermsList()) {
            if (run.getFirstIndex() <= index) {
                term = run.getTerm();
            }
        }
        return term;
    }
}
