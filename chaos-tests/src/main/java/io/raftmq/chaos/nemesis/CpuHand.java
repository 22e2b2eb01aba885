package io.raftmq.chaos.nemesis;

import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.machine.CpuQuota;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Limits nodes to a tenth of a core each. The evidence is the kernel's count of the periods in which it stopped them. */
final class CpuHand implements Hand {
    private static final int PERCENT = 10;
    private static final Duration THROTTLED = Duration.ofSeconds(30);

    private final ProcessCluster cluster;
    private final List<CpuQuota> quotas = new CopyOnWriteArrayList<>();
    /** Control groups would outlive an interrupted run. */
    private final Thread onExit = new Thread(() -> quotas.forEach(CpuQuota::close), "cpu-quota-cleanup");

    CpuHand(ProcessCluster cluster) {
        this.cluster = cluster;
    }

    @Override
    public Evidence begin(Strike strike) {
        Runtime.getRuntime().addShutdownHook(onExit);
        try {
            strike.nodes()
                    .forEach(
                            node -> quotas.add(CpuQuota.of(cluster.process(node).pid(), PERCENT)));
        } catch (RuntimeException e) {
            release();
            throw e;
        }
        return Evidence.of(true, "nodes " + strike.nodes() + " are limited to " + PERCENT + " % of a core");
    }

    @Override
    public Evidence end(Strike strike) {
        boolean throttled;
        List<Long> periods;
        try {
            // On a busy machine the nodes may not have got as much as their quota yet.
            throttled =
                    Evidence.within(THROTTLED, () -> quotas.stream().anyMatch(quota -> quota.throttledPeriods() > 0));
            periods = quotas.stream().map(CpuQuota::throttledPeriods).toList();
        } finally {
            release();
        }
        cluster.awaitReady();
        return Evidence.of(throttled, "throttled in " + periods + " periods");
    }

    private void release() {
        quotas.forEach(CpuQuota::close);
        quotas.clear();
        Runtime.getRuntime().removeShutdownHook(onExit);
    }
}
