package io.raftmq.broker.web.console.cluster;

import static io.raftmq.broker.web.console.view.Cell.count;
import static io.raftmq.broker.web.console.view.Cell.label;
import static io.raftmq.broker.web.console.view.Cell.seconds;
import static io.raftmq.broker.web.console.view.Cell.time;

import io.raftmq.broker.monitor.stats.ClusterStats;
import io.raftmq.broker.monitor.stats.GroupStats;
import io.raftmq.broker.monitor.stats.NodeStats;
import io.raftmq.broker.monitor.stats.PartitionStats;
import io.raftmq.broker.web.console.view.Block;
import io.raftmq.broker.web.console.view.Cell;
import io.raftmq.broker.web.console.view.GroupNotices;
import io.raftmq.broker.web.console.view.Links;
import io.raftmq.broker.web.console.view.RefusalNotices;
import io.raftmq.broker.web.console.view.Tone;
import io.raftmq.client.doctor.HostChecks;
import io.raftmq.client.doctor.SpaceChecks;
import io.raftmq.client.doctor.TierChecks;
import io.raftmq.client.wire.proto.EarlyDeletion;
import io.raftmq.client.wire.proto.NodeReport;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/** Finds what is wrong in a snapshot, most serious first, each with what to do. */
final class Problems {
    private static final int MAX_SHOWN = 6;
    private static final int MAX_REFUSALS = 3;

    private final List<Block.Notice> found = new ArrayList<>();

    private Problems() {}

    static List<Block.Notice> of(ClusterStats cluster, boolean hasMetadataLeader) {
        Problems problems = new Problems();
        if (!hasMetadataLeader) {
            problems.add(Tone.BAD, label("problem.metadata"), "/nodes", "problem.metadataAdvice");
        }
        cluster.nodes().stream()
                .filter(node -> !node.isMissing() || cluster.image().sites().servesClients(node.node()))
                .forEach(node -> problems.checkNode(node, cluster.timeMs()));
        StandbyPage.statusOf(cluster).flatMap(StandbyPage::problem).ifPresent(problems.found::add);
        problems.checkPartitions(cluster);
        problems.checkDeletions(cluster);
        List<Block.Notice> found = problems.found;
        GroupNotices.ofBacklogLimits(cluster, excess -> true)
                .limit(MAX_REFUSALS)
                .forEach(found::add);
        if (found.isEmpty()) {
            found.add(new Block.Notice(Tone.GOOD, label("problem.none"), Cell.NONE));
        }
        problems.checkGroups(cluster);
        cluster.refusals().stream()
                .filter(row -> !row.getTemporary())
                .limit(MAX_REFUSALS)
                .map(RefusalNotices::of)
                .forEach(found::add);
        found.sort(Comparator.comparing(Block.Notice::tone).reversed());
        if (found.size() > MAX_SHOWN) {
            int more = found.size() - MAX_SHOWN;
            found.subList(MAX_SHOWN, found.size()).clear();
            found.add(new Block.Notice(Tone.PLAIN, label("problem.more", more).to("/nodes"), Cell.NONE));
        }
        return found;
    }

    static List<Block.Notice> of(NodeStats node, long nowMs) {
        Problems problems = new Problems();
        problems.checkNode(node, nowMs);
        return problems.found;
    }

    private void checkNode(NodeStats node, long nowMs) {
        int id = node.id();
        String link = Links.node(id);
        NodeReport report = node.report();
        if (node.isMissing()) {
            add(
                    Tone.BAD,
                    label("problem.node", id, node.missingBecause().replace("/<unresolved>", "")),
                    link,
                    "problem.nodeAdvice");
            return;
        }
        checkSpace(report, link);
        checkTier(report, link, nowMs);
        if (HostChecks.hasHungDisk(report)) {
            add(
                    Tone.BAD,
                    label("problem.stall", id, seconds(report.getDiskStalledMs() / 1_000.0)),
                    link,
                    "problem.stallAdvice");
        }
        if (report.getQuarantinedCount() > 0) {
            add(
                    Tone.BAD,
                    label("problem.quarantine", id, report.getQuarantinedCount()),
                    link,
                    "problem.quarantineAdvice");
        }
        if (HostChecks.hasCorruption(report)) {
            add(Tone.BAD, label("problem.corrupt", id), link, "problem.corruptAdvice");
        }
        if (HostChecks.hasWrongClock(report)) {
            add(
                    Tone.WARN,
                    label("problem.clock", id, seconds(Math.abs(report.getClockOffsetMs()) / 1_000.0)),
                    link,
                    "problem.clockAdvice");
        }
        long expiry = report.getCertificateExpiryMs();
        if (HostChecks.hasExpiringCertificate(report, nowMs)) {
            add(
                    expiry < nowMs ? Tone.BAD : Tone.WARN,
                    label("problem.certificate", id, time(expiry)),
                    link,
                    "problem.certificateAdvice");
        }
    }

    private void checkSpace(NodeReport report, String link) {
        int id = report.getNodeId();
        long left = report.getDisk().getSecondsLeft();
        if (report.getDiskFull()) {
            add(Tone.BAD, label("problem.diskFull", id), link, "problem.diskAdvice");
        } else if (SpaceChecks.lacksDiskSpace(report)) {
            add(
                    Tone.WARN,
                    left > 0
                            ? label("problem.diskFilling", id, report.getDiskUsedPercent(), seconds((double) left))
                            : label("problem.disk", id, report.getDiskUsedPercent()),
                    link,
                    "problem.diskAdvice");
        }
        if (SpaceChecks.waitingReplicas(report) > 0) {
            add(
                    Tone.WARN,
                    label("problem.waiting", id, SpaceChecks.waitingReplicas(report)),
                    link,
                    "problem.waitingAdvice");
        }
    }

    private void checkTier(NodeReport report, String link, long nowMs) {
        int id = report.getNodeId();
        int overdue = TierChecks.overdue(report, nowMs).size();
        if (!report.getTierConflict().isEmpty()) {
            add(Tone.BAD, label("problem.tierOwner", id, report.getTierConflict()), link, "problem.tierOwnerAdvice");
        } else if (!report.getTierFailure().isEmpty()) {
            add(Tone.WARN, label("problem.tierStore", id, report.getTierFailure()), link, "problem.tierStoreAdvice");
        } else if (overdue > 0) {
            add(Tone.WARN, label("problem.tierLag", id, overdue), link, "problem.tierLagAdvice");
        }
        if (report.getTierDamagedObjectsCount() > 0) {
            add(
                    Tone.BAD,
                    label("problem.tierDamage", id, report.getTierDamagedObjects(0)),
                    link,
                    "problem.tierDamageAdvice");
        }
    }

    private void checkDeletions(ClusterStats cluster) {
        long lost = SpaceChecks.deletions(cluster.nodes().stream().map(NodeStats::report)).stream()
                .filter(row -> row.getGroup().isEmpty() && SpaceChecks.isRecentLoss(row, cluster.timeMs()))
                .mapToLong(EarlyDeletion::getUnconsumed)
                .sum();
        if (lost > 0) {
            add(Tone.BAD, label("problem.deleted", count(lost)), "/nodes", "problem.deletedAdvice");
        }
    }

    private void checkPartitions(ClusterStats cluster) {
        List<PartitionStats> missing = cluster.missingPartitions();
        if (!missing.isEmpty()) {
            add(
                    Tone.BAD,
                    label("problem.leaderless", missing.size()),
                    Links.topic(missing.get(0).topic()),
                    "problem.leaderlessAdvice");
        }
        List<PartitionStats> behind =
                cluster.partitions().filter(PartitionStats::isUnderReplicated).toList();
        if (!behind.isEmpty()) {
            add(Tone.WARN, label("problem.underReplicated", behind.size()), "/nodes", "problem.underReplicatedAdvice");
        }
    }

    private void checkGroups(ClusterStats cluster) {
        worst(cluster, group -> (double) group.backlog().blockedMessageGroups())
                .ifPresent(group -> add(
                        Tone.WARN,
                        label(
                                "problem.blocked",
                                group.name(),
                                count(group.backlog().blockedMessageGroups())),
                        Links.group(group.name()),
                        "problem.blockedAdvice"));
        // The worst group for each cause, so that abandoned groups do not hide one that is stuck.
        Set<Cell> causes = new HashSet<>();
        cluster.groups().stream()
                .sorted(Comparator.comparingDouble(group -> -group.backlog().lagSeconds()))
                .flatMap(group -> GroupNotices.of(group, cluster.image()).stream())
                .filter(notice -> causes.add(notice.advice()))
                .forEach(found::add);
        worst(cluster, group -> (double) group.backlog().deadLetters())
                .ifPresent(group -> add(
                        Tone.INFO,
                        label("problem.deadLetters", count(cluster.backlog().deadLetters()), group.name()),
                        "/dead-letters",
                        "problem.deadLettersAdvice"));
    }

    private static Optional<GroupStats> worst(ClusterStats cluster, Function<GroupStats, Double> measure) {
        return cluster.groups().stream()
                .filter(group -> measure.apply(group) > 0)
                .max(Comparator.comparing(measure));
    }

    private void add(Tone tone, Cell title, String link, String adviceKey) {
        found.add(new Block.Notice(tone, title.to(link), label(adviceKey)));
    }
}
