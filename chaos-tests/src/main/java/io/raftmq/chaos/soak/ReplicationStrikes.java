package io.raftmq.chaos.soak;

import io.raftmq.chaos.checker.Findings;
import io.raftmq.chaos.checker.ReplicaChecker;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.nemesis.Blow;
import io.raftmq.chaos.nemesis.FaultKind;
import io.raftmq.chaos.nemesis.Impairments;
import io.raftmq.chaos.nemesis.ReplicationNemesis;
import io.raftmq.chaos.nemesis.Schedule;
import io.raftmq.chaos.nemesis.Strike;
import io.raftmq.chaos.workload.BulkWorkload;
import io.raftmq.chaos.workload.Workload;
import io.raftmq.client.RaftMqClient;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The replication faults of one round, with the cluster's health recorded throughout. */
final class ReplicationStrikes implements AutoCloseable {
    /**
     * Segments are sealed soon, states are compared often, departed replicas are erased at
     * once, and quarantined ones rebuilt after they were seen. The scrub keeps its long interval, so corruption stays unseen.
     */
    static final Map<String, String> SETTINGS = Map.of(
            "log.segment.bytes", "16MiB",
            "log.spare.bytes", "64MiB",
            "state.check.interval", "5s",
            "partition.keep-departed", "0s",
            "partition.rebuild-after", "10s");

    /** A kind of fault that is never proven must not keep the round from ending. */
    private static final int MAX_MAKE_UP_STRIKES = 3;

    private final int clusterSize;
    private final History history;
    private final BulkTraffic traffic;
    private final HealthWatch watch;
    private final ReplicationNemesis nemesis;
    private final List<Blow> blows = new ArrayList<>();

    /** @param workloads all of the round, started */
    ReplicationStrikes(
            ProcessCluster cluster, RaftMqClient client, BulkWorkload bulk, List<Workload> workloads, History history) {
        Impairments impairments = new Impairments();
        this.clusterSize = cluster.size();
        this.history = history;
        this.traffic = new BulkTraffic(bulk, workloads, history);
        this.nemesis = new ReplicationNemesis(cluster, client, traffic, impairments, history);
        this.watch = new HealthWatch(cluster, client.admin(), traffic.judgedTopics(), impairments, history);
        watch.start();
    }

    /**
     * Strikes until the plan's number of faults is proven or its time is over; a strike that has begun is finished. Then it makes up
     * for the kinds that were drawn but never proven, such as a corruption that found no sealed segment.
     */
    void run(RoundPlan plan, Consumer<String> progress) {
        Schedule schedule = new Schedule(plan.seed(), plan.faults(), clusterSize);
        long end = System.nanoTime() + plan.length().toNanos();
        Set<FaultKind> drawn = EnumSet.noneOf(FaultKind.class);
        while (proven() < plan.maxStrikes() && System.nanoTime() - end < 0) {
            Strike strike = schedule.next();
            drawn.add(strike.kind());
            strike("strike " + strike.number(), strike, progress);
        }
        for (FaultKind kind : drawn) {
            Schedule again = new Schedule(plan.seed() + 1, List.of(kind), clusterSize);
            for (int i = 0; i < MAX_MAKE_UP_STRIKES && !isProven(kind) && System.nanoTime() - end < 0; i++) {
                strike("make-up strike", again.next(), progress);
            }
        }
    }

    private void strike(String name, Strike strike, Consumer<String> progress) {
        progress.accept(name + ": " + strike.kind().text());
        nemesis.strike(strike, blow -> {
            blows.add(blow);
            progress.accept(describe(blow));
        });
    }

    private boolean isProven(FaultKind kind) {
        return blows.stream()
                .anyMatch(
                        blow -> blow.strike().kind() == kind && blow.evidence().proven());
    }

    private long proven() {
        return blows.stream().filter(blow -> blow.evidence().proven()).count();
    }

    private static String describe(Blow blow) {
        Strike fault = blow.strike();
        return "fault " + fault.number() + ": " + fault.kind().text() + " " + fault.nodes() + ", "
                + blow.began() / 1_000_000 + " to " + blow.ended() / 1_000_000 + " ms; "
                + blow.evidence().text() + (blow.evidence().proven() ? "" : " (not proven)");
    }

    List<Blow> blows() {
        return List.copyOf(blows);
    }

    /** Liveness, and whether replicas agreed. */
    Findings judge() {
        if (!watch.isWatching()) {
            throw new IllegalStateException(
                    "the health monitor failed during the round, so liveness cannot be checked");
        }
        Findings findings = traffic.liveness();
        findings.addAll(ReplicaChecker.check(history.events()));
        return findings;
    }

    @Override
    public void close() {
        watch.close();
    }
}
