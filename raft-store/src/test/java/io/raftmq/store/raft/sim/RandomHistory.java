package io.raftmq.store.raft.sim;

import io.raftmq.store.raft.sim.Coverage.Event;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/**
 * The life of one cluster, chosen by a seed. One driver takes random steps at random times while faults strike between any two thread
 * switches. Then the faults end: a live majority must commit with one node still down, and with all nodes every move must end.
 * Virtual time only.
 */
final class RandomHistory {
    private static final int FIRST_GROUPS = 6;
    private static final int LATER_GROUPS = 3;
    private static final long FAULTS_MILLIS = 20_000;
    private static final long COMMIT_MILLIS = 5_000;
    private static final long MOVE_MILLIS = 20_000;
    private static final long STOP_MILLIS = 60_000;
    private static final int[] FLUSH_MILLIS = {300, 2_000, 30_000, 30_000};

    private final Cluster cluster;
    private final Random random;
    private final List<Placement> placements = new ArrayList<>();
    private final List<NodeAgent> agents = new ArrayList<>();
    private final Workload workload;
    private final Faults faults;
    /** Groups with {@code flush=async} may lose entries in a power cut, so their histories have only kills. */
    private final boolean powerCuts;

    private RandomHistory(Cluster cluster, Random random) {
        this.cluster = cluster;
        this.random = random;
        this.powerCuts = random.nextInt(10) > 0;
        Topology.NODES.forEach(name -> agents.add(new NodeAgent(cluster, name, placements, random)));
        this.workload = new Workload(cluster, agents, random);
        this.faults = new Faults(cluster, agents, random, powerCuts);
    }

    /** Throws an {@link AssertionError} with the invariant and the steps, if one is violated. */
    static void run(long seed, Coverage coverage) throws InterruptedException {
        Random random = new Random(new SplittableRandom(seed).nextLong());
        try (Cluster cluster =
                new Cluster(coverage, seed, Duration.ofMillis(FLUSH_MILLIS[random.nextInt(FLUSH_MILLIS.length)]))) {
            RandomHistory history = new RandomHistory(cluster, random);
            try {
                history.injectFaults();
                history.recover();
                coverage.count(Event.HISTORY);
            } finally {
                history.stop();
            }
        }
    }

    private void injectFaults() {
        cluster.moments = faults;
        int faultOneIn = 20 << random.nextInt(3);
        while (cluster.trace.millis() < FAULTS_MILLIS) {
            if (placements.size() <= FIRST_GROUPS + LATER_GROUPS * cluster.trace.millis() / FAULTS_MILLIS) {
                placements.add(workload.newGroup(powerCuts || random.nextBoolean()));
            }
            pause(random.nextInt(random.nextInt(3) == 0 ? 1_500_000 : 20_000_000));
            faults.healIfDue();
            if (random.nextInt(faultOneIn) == 0) {
                faults.inject();
            }
            Placement placement = placements.get(random.nextInt(placements.size()));
            placement.group.checkAll();
            workload.step(placement);
        }
    }

    private void recover() {
        cluster.note("the faults end");
        cluster.moments = Moment.Listener.NONE;
        faults.end();
        placements.forEach(placement -> {
            placement.group.tap.heal();
            placement.group.tap.losesHandovers = false;
            placement.group.moments = Moment.Listener.NONE;
        });
        agents.forEach(agent -> agent.downUntilMillis = 0);
        NodeAgent absent = agents.get(random.nextInt(agents.size()));
        cluster.crash(absent.name, powerCuts);
        absent.downUntilMillis = Long.MAX_VALUE;
        Set<Character> live = new TreeSet<>(Topology.NODES);
        live.remove(absent.name);
        while (cluster.running().stream().filter(boot -> !boot.isFrozen()).count() < live.size()) {
            if (cluster.trace.millis() > FAULTS_MILLIS + STOP_MILLIS) {
                throw Invariant.STOPS.violated("only " + cluster.running().size() + " nodes run");
            }
            pause(50_000_000);
        }
        Map<Placement, Long> before = lastIndexes();
        await(
                Invariant.MAJORITY_COMMITS,
                COMMIT_MILLIS,
                each -> each.group.ledger.lastIndex() > before.get(each) || !each.canCommitOn(live));

        absent.downUntilMillis = 0;
        Map<Placement, Long> degraded = lastIndexes();
        await(
                Invariant.CATCHES_UP,
                MOVE_MILLIS,
                each -> each.isAtTargets()
                        && each.replicas().stream()
                                        .filter(replica -> each.targets.contains(replica.node)
                                                && replica.applied() > degraded.get(each))
                                        .count()
                                == each.targets.size());
        for (Placement placement : placements) {
            placement.replicas().stream()
                    .filter(replica -> placement.targets.contains(replica.node))
                    .forEach(replica -> {
                        replica.checkState();
                        replica.reads.lastEntries(Integer.MAX_VALUE);
                    });
        }
        cluster.throwIfViolated();
    }

    private Map<Placement, Long> lastIndexes() {
        Map<Placement, Long> indexes = new HashMap<>();
        placements.forEach(each -> indexes.put(each, each.group.ledger.lastIndex()));
        return indexes;
    }

    /** Sends to each group until it is done. The bound grows by what the nodes add to their timeouts after the delays they have seen. */
    private void await(Invariant invariant, long boundMillis, Predicate<Placement> done) {
        long start = cluster.trace.millis();
        long slack = 0;
        List<Placement> open = new ArrayList<>(placements);
        for (open.removeIf(done); !open.isEmpty(); open.removeIf(done)) {
            for (Boot boot : cluster.running()) {
                slack = Math.max(slack, boot.store().timeoutSlackMillis());
            }
            if (cluster.trace.millis() - start > boundMillis + 2 * slack) {
                open.get(0).group.report(invariant, "not within " + (boundMillis + 2 * slack) + " ms; " + open.get(0));
            }
            open.forEach(each ->
                    each.leaders().forEach(leader -> leader.propose(leader.leaderTerm, 1, Replica.SMALL_BYTES)));
            pause(100_000_000);
        }
    }

    private void pause(long nanos) {
        LockSupport.parkNanos(nanos);
        cluster.throwIfViolated();
        agents.forEach(NodeAgent::startIfDue);
    }

    private void stop() throws InterruptedException {
        cluster.moments = Moment.Listener.NONE;
        cluster.groups.forEach(Group::stopWatching);
        faults.end();
        cluster.network.close();
        agents.forEach(NodeAgent::stop);
        for (NodeAgent agent : agents) {
            if (!agent.join(STOP_MILLIS)) {
                cluster.abandon();
                throw Invariant.STOPS.violated(agent.name + " does not stop");
            }
        }
    }
}
