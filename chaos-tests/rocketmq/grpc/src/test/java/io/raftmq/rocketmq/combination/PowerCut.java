package io.raftmq.rocketmq.combination;

import io.raftmq.simulation.Simulation;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Nodes lose power at one instant. Their threads cannot be stopped, so they close unobserved, and restart from copies of their disks. */
record PowerCut(Cluster cluster, List<Integer> nodes) {
    /** Tracking costs a read for each write, so it begins only with the faults. */
    void prepare() {
        nodes.forEach(node -> Simulation.trackWrites(data(node)));
    }

    /** Slow disks make it likely that the cut meets unsynced writes. */
    void strike(Random random) throws Exception {
        nodes.forEach(node -> cluster.broker.host(node).slowFsync(Duration.ofMillis(20 + random.nextInt(200))));
        Thread.sleep(300 + random.nextInt(400));
        // A leader's fsync may end after the cut. It must not then write to the store what its copied disk lacks.
        cluster.failStore();
        nodes.forEach(node -> cluster.broker.host(node).powerOff());
        nodes.forEach(cluster.raft::powerCut);
        int unsynced = 0;
        for (int node : nodes) {
            unsynced += Simulation.copyAfterPowerCut(data(node), data(node).resolveSibling("after-cut"));
        }
        System.out.println("history: nodes " + nodes + " lost power with " + unsynced + " unsynced writes");
        cluster.serving.removeAll(nodes);
        nodes.forEach(node -> cluster.broker.host(node).slowFsync(Duration.ZERO));
        cluster.broker.kill(ids());
        cluster.restoreStore();
    }

    void restart() throws IOException {
        for (int node : nodes) {
            Files.move(data(node), data(node).resolveSibling("unobserved"));
            Files.move(data(node).resolveSibling("after-cut"), data(node));
            cluster.raft.powerOn(node);
            cluster.broker.host(node).powerOn();
        }
        cluster.broker.restart(ids());
        cluster.serving.addAll(nodes);
    }

    private int[] ids() {
        return nodes.stream().mapToInt(Integer::intValue).toArray();
    }

    private Path data(int node) {
        return cluster.broker.directory().resolve("n" + node).resolve("data");
    }
}
