package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.rocketmq.combination.Timeline.Effect;
import io.raftmq.simulation.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** Runs a plan: planned operations, overlapping faults, single faults, a change of site, and the checks. */
final class History implements AutoCloseable {
    private final Cluster cluster;
    private final Plan plan;
    private final Timeline timeline;
    private final ClusterChecks checks;
    private final List<Workload> workloads = new ArrayList<>();
    private final Map<Protocol, Sender> senders = new ConcurrentSkipListMap<>();
    private final List<CompletableFuture<Void>> closing = new ArrayList<>();

    History(Cluster cluster) {
        this.cluster = cluster;
        plan = cluster.plan;
        timeline = cluster.timeline;
        checks = new ClusterChecks(cluster);
    }

    void run() throws Exception {
        start();
        var changes = timeline.fork("changes", () -> timeline.forEach(workloads, workload -> workload::change));
        try {
            operate();
            plan.faults().forEach(scheduled -> scheduled.fault().prepare(cluster, scheduled.node()));
            timeline.forEach(plan.faults(), fault -> () -> inject(fault));
            awaitRecovery();
            for (Scenario scenario : plan.scenarios()) {
                timeline.require(
                        scenario,
                        () -> timeline.record(
                                scenario, Effect.FAULT, () -> scenario.run(cluster, plan.random(scenario))));
                awaitRecovery();
            }
        } finally {
            changes.join();
        }
        workloads.forEach(Workload::afterRecovery);
        switch (plan.standby()) {
            case SWITCH -> switchSites();
            case PROMOTION -> promote();
            case NONE -> {}
        }
        timeline.record(
                "settling",
                Effect.NONE,
                () -> timeline.forEach(workloads, workload -> () -> {
                    try (workload) {
                        workload.traffic.stop();
                        GroupChecks.run(cluster, workload);
                        if (workload.plan.has(Feature.PRIORITY)) {
                            checks.checkPriorities(workload.plan);
                        }
                    }
                }));
        timeline.require("the comparison of replicas", checks::compareReplicas);
        timeline.require("the check of the object store", checks::awaitNoOrphans);
        if (plan.standby() != Plan.Standby.PROMOTION) {
            timeline.require("Raft's invariants", checks::endRaftChecks);
        }
        if (plan.tier()) {
            timeline.require(
                    "lost objects and a clone",
                    () -> timeline.record(
                            "lost objects and a clone", Effect.FAULT, new StoreFaults(cluster, checks.probe())::run));
        }
    }

    private void start() throws Exception {
        for (WorkloadPlan workload : plan.workloads()) {
            workloads.add(new Workload(workload, cluster, senders));
        }
        checks.awaitReplicas();
        senders.put(Protocol.NATIVE, new NativeSender(cluster));
        senders.put(Protocol.CLASSIC, new ClassicSender(cluster));
        senders.put(Protocol.GRPC, new GrpcSender(cluster));
        senders.put(Protocol.HTTP, new HttpSender(cluster));
        timeline.record(
                "start of the consumers",
                Effect.REBALANCE,
                () -> timeline.forEach(workloads, workload -> workload::start));
        Thread.sleep(2_000);
    }

    /** Threads run slightly late, as on any busy machine. Otherwise a handover would take no time, and no request could meet it. */
    private void operate() {
        List<Host> hosts = cluster.serving.stream().map(cluster.broker::host).toList();
        hosts.forEach(host -> host.delayThreads(5, Duration.ofMillis(3)));
        for (Operation operation : plan.operations()) {
            timeline.require(operation, () -> operation.run(cluster, workloads, plan.random(operation)));
        }
        hosts.forEach(Host::heal);
    }

    private void inject(Plan.ScheduledFault scheduled) throws Exception {
        Thread.sleep(scheduled.startMs());
        timeline.record(scheduled.fault() + " (node " + scheduled.node() + ")", Effect.FAULT, () -> {
            Timeline.Action end = scheduled
                    .fault()
                    .inject(
                            cluster,
                            scheduled.node(),
                            Duration.ofMillis(scheduled.durationMs()),
                            plan.random(scheduled));
            Thread.sleep(scheduled.durationMs());
            end.run();
        });
    }

    /** The replicas catch up, and each workload's producer gets a send through. */
    private void awaitRecovery() throws Exception {
        timeline.record("recovery", Effect.FAULT, () -> {
            timeline.require("the recovery", () -> {
                checks.awaitMoves();
                checks.awaitReplicas();
            });
            timeline.forEach(
                    workloads,
                    workload -> () -> timeline.within(
                            60,
                            () -> assertThat(workload.traffic.sendPlain(workload.plan.producer()))
                                    .matches(TrackedMessage::isAcknowledged, "acknowledged")));
        });
    }

    private void switchSites() throws Exception {
        Thread.sleep(Excuses.RECOVERY_MS); // from then on no send may fail
        timeline.record("site switch", Effect.PLANNED, () -> cluster.broker.raftmq("site", "switch", "b", "--yes"));
        cluster.serveFromStandby();
        Thread.sleep(3_000);
    }

    /** The links fail one by one, so that the copies of the partitions end at different times. */
    private void promote() throws Exception {
        Random random = plan.random("promotion");
        timeline.record("loss of the active site, and promotion", Effect.DISASTER, () -> {
            timeline.require("the comparison of replicas", checks::compareReplicas);
            List<Integer> lost = Plan.shuffled(cluster.serving, random);
            for (int node : lost) {
                cluster.standbyNodes()
                        .forEach(standby -> cluster.broker.host(node).cutOff(cluster.broker.host(standby)));
                timeline.forEach(workloads, workload -> workload.traffic::sendBatch);
                Thread.sleep(500 + random.nextInt(1_500));
            }
            lost.forEach(cluster::kill);
            timeline.require("Raft's invariants", checks::endRaftChecks);
            cluster.broker.raftmq("site", "promote", "b", "--confirm", "--allow-empty", "--allow-incomplete");
        });
        timeline.record("restart of the native clients", Effect.FAULT, () -> {
            cluster.serveFromStandby();
            closing.add(timeline.fork("closing the former clients", cluster.reconnect()::close));
            senders.put(Protocol.NATIVE, new NativeSender(cluster));
            timeline.forEach(workloads, workload -> workload::afterPromotion);
        });
        awaitRecovery();
    }

    @Override
    public void close() throws IOException {
        timeline.forEach(workloads, workload -> workload::close);
        timeline.forEach(senders.keySet(), protocol -> senders.get(protocol)::close);
        closing.forEach(CompletableFuture::join);
        Files.write(
                cluster.broker.directory().resolve("messages.txt"),
                workloads.stream()
                        .flatMap(workload -> workload.traffic.messages().stream())
                        .map(TrackedMessage::toString)
                        .toList());
    }
}
