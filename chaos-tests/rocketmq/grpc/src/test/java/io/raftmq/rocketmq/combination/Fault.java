package io.raftmq.rocketmq.combination;

import io.raftmq.client.RaftMqException;
import io.raftmq.rocketmq.Loops;
import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/** Faults that overlap. A history has each at most once, at a node of the active site. */
enum Fault {
    FREEZE,
    THREAD_DELAYS,
    SLOW_FSYNC,
    CLOCK_OFFSET,
    KILL,
    POWER_CUT,
    SITE_POWER_CUT,
    TRANSFERS,
    MOVE,
    LINK_CUT,
    ISOLATION,
    STORE_OUTAGE,
    LOW_DISK,
    CLOCK_STEP,
    ALL_CLOCKS_STEP;

    static final Duration MAX_CLOCK_OFFSET = Duration.ofMillis(800);
    private static final List<Duration> CLOCK_STEPS =
            List.of(Duration.ofDays(300), Duration.ofHours(8), Duration.ofMinutes(-5), Duration.ofDays(-30));
    private static final long GIB = 1L << 30;

    /** Called before the first fault of the history begins. */
    void prepare(Cluster cluster, int node) {
        if (this == POWER_CUT || this == SITE_POWER_CUT) {
            powerCut(cluster, node).prepare();
        }
    }

    /** Begins the fault, and returns what ends it. */
    Timeline.Action inject(Cluster cluster, int node, Duration duration, Random random) throws Exception {
        Host host = cluster.broker.host(node);
        List<Host> others = cluster.broker.nodes().stream()
                .filter(other -> other != node)
                .map(cluster.broker::host)
                .toList();
        return switch (this) {
            case FREEZE -> {
                host.freeze(duration);
                yield () -> {};
            }
            case THREAD_DELAYS -> {
                host.delayThreads(10, Duration.ofMillis(20 + random.nextInt(300)));
                yield () -> host.delayThreads(0, Duration.ZERO);
            }
            case SLOW_FSYNC -> {
                host.slowFsync(Duration.ofMillis(50L << random.nextInt(7)));
                yield () -> host.slowFsync(Duration.ZERO);
            }
            case CLOCK_OFFSET -> {
                Duration offset = random.nextBoolean() ? MAX_CLOCK_OFFSET : MAX_CLOCK_OFFSET.negated();
                yield shiftClocks(cluster, List.of(node), offset);
            }
            case CLOCK_STEP -> shiftClocks(cluster, List.of(node), Plan.pick(CLOCK_STEPS, random));
            case ALL_CLOCKS_STEP -> shiftClocks(cluster, cluster.plan.firstSite(), Plan.pick(CLOCK_STEPS, random));
            case KILL -> {
                cluster.kill(node);
                yield () -> cluster.restart(node);
            }
            case POWER_CUT, SITE_POWER_CUT -> {
                PowerCut cut = powerCut(cluster, node);
                cut.strike(random);
                yield cut::restart;
            }
            case TRANSFERS -> administer(cluster, 700, random, Operation::transfer);
            case MOVE -> administer(cluster, 3_000, random, Operation::move);
            case LINK_CUT -> cut(host, List.of(Plan.pick(others, random)));
            case ISOLATION -> cut(host, others);
            case STORE_OUTAGE -> {
                cluster.failStore();
                yield cluster::restoreStore;
            }
            case LOW_DISK -> {
                Path dir = cluster.broker.directory().resolve("n" + node);
                Simulation.setDiskSpace(dir, 100 * GIB, random.nextInt(15) * GIB);
                yield () -> Simulation.setDiskSpace(dir, 100 * GIB, 60 * GIB);
            }
        };
    }

    /** A history has one of these, since two could meet at a node. */
    boolean stopsNodes() {
        return this == KILL || this == POWER_CUT || this == SITE_POWER_CUT;
    }

    private PowerCut powerCut(Cluster cluster, int node) {
        return new PowerCut(cluster, this == SITE_POWER_CUT ? cluster.plan.firstSite() : List.of(node));
    }

    boolean isClockStep() {
        return this == CLOCK_STEP || this == ALL_CLOCKS_STEP;
    }

    private static Timeline.Action shiftClocks(Cluster cluster, List<Integer> nodes, Duration by) {
        nodes.forEach(node -> cluster.shiftClock(node, by));
        return () -> nodes.forEach(node -> cluster.shiftClock(node, by.negated()));
    }

    private static Timeline.Action cut(Host host, List<Host> others) {
        others.forEach(host::cutOff);
        return () -> others.forEach(host::reconnect);
    }

    private interface Request {
        void send(Cluster cluster, String topic, Random random);
    }

    /** Among other faults, the cluster may refuse a request. */
    private Timeline.Action administer(Cluster cluster, int pauseMs, Random random, Request request) {
        Loops loop = new Loops();
        loop.add(pauseMs, count -> {
            try {
                request.send(
                        cluster, Plan.pick(cluster.plan.workloads(), random).name(), random);
            } catch (RaftMqException refused) {
                System.out.println(this + " refused: " + refused);
            }
        });
        return loop::close;
    }
}
