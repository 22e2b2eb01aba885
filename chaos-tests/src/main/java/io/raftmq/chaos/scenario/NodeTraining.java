package io.raftmq.chaos.scenario;

import static io.raftmq.chaos.soak.WorkloadKind.GROUP;
import static io.raftmq.chaos.soak.WorkloadKind.LOG;
import static io.raftmq.chaos.soak.WorkloadKind.STREAM;
import static io.raftmq.chaos.soak.WorkloadKind.TIMER;
import static io.raftmq.chaos.soak.WorkloadKind.TRANSACTION;

import io.raftmq.broker.InProcessNode;
import io.raftmq.broker.Main;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.chaos.cluster.ClusterLayout;
import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.FreePorts;
import io.raftmq.chaos.cluster.Health;
import io.raftmq.chaos.cluster.NodeLayout;
import io.raftmq.chaos.soak.WorkloadKind;
import io.raftmq.chaos.workload.Site;
import io.raftmq.chaos.workload.Workload;
import io.raftmq.client.cli.RaftMqCli;
import java.io.OutputStream;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Loads the classes that nodes and commands use, for the class archive of {@code deploy/class-cache}. Three nodes run in this JVM,
 * on loopback, serve producers and consumers, and one of them restarts.
 */
public final class NodeTraining {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int PACE = 20;
    private static final Map<String, String> SETTINGS = Map.of(
            "node.loops",
            "1",
            "log.segment.bytes",
            "16MiB",
            "disk.trim.percent",
            "100",
            "disk.refuse.percent",
            "100",
            "rocketmq.namesrv.port",
            "0",
            "rocketmq.broker.port",
            "0",
            "rocketmq.vip-ports",
            "off",
            "grpc.port",
            "0");

    private NodeTraining() {}

    /** @param args a directory for the nodes' data */
    public static void main(String[] args) {
        int status = 1;
        try {
            inBackground(() -> train(Path.of(args[0]))).get(LIMIT.toSeconds(), TimeUnit.SECONDS);
            status = 0;
        } catch (ExecutionException | InterruptedException | TimeoutException e) {
            e.printStackTrace();
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    private static void train(Path directory) throws Exception {
        ClusterLayout layout = new ClusterLayout(directory, 3, FreePorts.base(), SETTINGS);
        layout.nodes().forEach(layout::writeConfig);
        var unused = inBackground(() -> Main.main(
                new String[] {"server", "--config", layout.node(1).config().toString()}));
        Future<?> second = inBackground(() -> start(layout.node(2)));
        InProcessNode third = start(layout.node(3));
        second.get();
        awaitReady(layout);

        Site site = new Site(layout.bootstrap(), "", "", "training", 1, System.nanoTime(), PACE, 1_000_000, false);
        for (WorkloadKind kind : List.of(LOG, GROUP, STREAM, TRANSACTION, TIMER)) {
            try (Workload workload = kind.at(site)) {
                long began = System.nanoTime();
                workload.start();
                Deadline.await(LIMIT, () -> workload.isServedSince(began), () -> "traffic of " + kind.text());
            }
        }
        third.close();
        start(layout.node(3));
        awaitReady(layout);

        for (String path : List.of("/status", "/metrics")) {
            URI uri = URI.create(
                    "http://" + NodeLayout.HOST + ":" + layout.node(1).httpPort() + path);
            uri.toURL().openStream().close();
        }
        OutputStream nowhere = OutputStream.nullOutputStream();
        for (String command : List.of(
                "--help",
                "topic create training --partitions 1",
                "produce training body",
                "consume training --count 1 --idle-exit 5s",
                "cluster describe",
                "cluster partitions --json")) {
            RaftMqCli.run(nowhere, System.err, ("-b " + layout.bootstrap() + " " + command).split(" ", -1));
        }
    }

    private static InProcessNode start(NodeLayout layout) throws Exception {
        InProcessNode node = new InProcessNode(BrokerConfig.load(layout.config(), Map.of()));
        node.start();
        return node;
    }

    private static void awaitReady(ClusterLayout layout) {
        Deadline.await(LIMIT, () -> layout.nodes().stream().allMatch(Health::ready), () -> "three ready nodes");
    }

    private interface Step {
        void run() throws Exception;
    }

    private static Future<?> inBackground(Step step) {
        FutureTask<Boolean> task = new FutureTask<>(() -> {
            step.run();
            return true;
        });
        new Thread(task, "training").start();
        return task;
    }
}
