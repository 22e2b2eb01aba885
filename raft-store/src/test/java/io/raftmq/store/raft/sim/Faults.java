package io.raftmq.store.raft.sim;

import io.raftmq.store.raft.sim.Coverage.Event;
import io.raftmq.store.raft.sim.Topology.Way;
import io.raftmq.store.raft.sim.Witness.Claim;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The faults of nodes and links in one history. Each strikes a node either at a random time or at an armed {@link Moment}. A history
 * uses only some kinds, since one kind can hide the effect of another. Virtual time only.
 */
final class Faults implements Moment.Listener {
    private enum Kind {
        CRASH(5),
        CRASH_AT_A_LATER_WRITE(8),
        CRASH_OF_ALL(1),
        SHUTDOWN(1),
        ISOLATION(3),
        SPLIT(3),
        SOME_LINKS(2),
        ONE_DIRECTION(2),
        RESET(1),
        FREEZE(2),
        SLOW_DISK(2),
        LATE_THREADS(1),
        LATENCY(1);

        final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    /** A pause of this length is noticed whenever a node has no slack. */
    private static final int NOTICED_PAUSE_MILLIS = 700;

    private static final List<Moment> MOMENTS = Stream.of(Moment.values())
            .flatMap(moment -> Collections.nCopies(moment.weight, moment).stream())
            .toList();

    private final Cluster cluster;
    private final List<NodeAgent> agents;
    private final Random random;
    private final boolean powerCuts;
    private final List<Kind> kinds = new ArrayList<>();
    private final Map<Moment, Kind> armed = new EnumMap<>(Moment.class);
    /** By node: the writes and fsyncs until its crash. */
    private final Map<Character, Integer> countdowns = new HashMap<>();

    private long healAtMillis;

    /** @param powerCuts false if crashes are only to kill the process */
    Faults(Cluster cluster, List<NodeAgent> agents, Random random, boolean powerCuts) {
        this.cluster = cluster;
        this.agents = agents;
        this.random = random;
        this.powerCuts = powerCuts;
        for (Kind kind : Kind.values()) {
            kinds.addAll(Collections.nCopies(
                    random.nextInt(3) == 0 && kind != Kind.CRASH_AT_A_LATER_WRITE ? 0 : kind.weight, kind));
        }
    }

    /** Strikes a node now, or arms a fault. */
    void inject() {
        Kind kind = kinds.get(random.nextInt(kinds.size()));
        if (random.nextInt(5) == 0) {
            strike(kind, anyNode());
        } else {
            armed.put(MOMENTS.get(random.nextInt(MOMENTS.size())), kind);
        }
    }

    /** Ends the faults of links, disks and threads when they have lasted long enough. */
    void healIfDue() {
        if (healAtMillis > 0 && cluster.trace.millis() >= healAtMillis) {
            heal();
        }
    }

    /** Ends all faults, but starts no node. */
    void end() {
        armed.clear();
        countdowns.clear();
        heal();
    }

    private void heal() {
        healAtMillis = 0;
        cluster.reconnect();
        cluster.network.delayNanos.clear();
        for (Boot boot : cluster.powered()) {
            boot.disk.extraFsyncNanos = 0;
            boot.host.delayThreads(0, Duration.ZERO);
        }
    }

    @Override
    public void at(Moment moment, char node) {
        boolean onDisk = moment == Moment.WRITE
                || moment == Moment.VOTE_WRITE
                || moment == Moment.FSYNC
                || moment == Moment.STATE_FLUSH;
        if (onDisk && countdowns.containsKey(node) && countdowns.merge(node, -1, Integer::sum) <= 0) {
            crash(node);
        }
        Kind kind = cluster.hasPower(node) ? armed.remove(moment) : null;
        if (kind != null) {
            cluster.announce("at " + moment + " on " + node + ":", Event.AIMED_FAULT);
            strike(kind, node);
        }
    }

    /** Does not wait for anything, so that no other thread runs between the moment and the fault. */
    private void strike(Kind kind, char node) {
        Boot boot = cluster.node(node).boot();
        if (boot == null || boot.crashed) {
            return;
        }
        switch (kind) {
            case CRASH -> crash(node);
            case CRASH_AT_A_LATER_WRITE -> countdowns.put(node, 1 + random.nextInt(2 << random.nextInt(4)));
            case CRASH_OF_ALL -> Topology.NODES.forEach(this::crash);
            case SHUTDOWN -> agent(node).stop();
            case ISOLATION -> split(Set.of(node));
            case SPLIT -> split(new TreeSet<>(List.of(node, anyNode())));
            case SOME_LINKS -> {
                Set<Way> some = Topology.ways((from, to) -> from < to && random.nextInt(3) == 0);
                cutLinks(
                        Topology.ways(
                                (from, to) -> some.contains(new Way(from, to)) || some.contains(new Way(to, from))),
                        Set.of());
            }
            case ONE_DIRECTION -> {
                boolean outgoing = random.nextBoolean();
                Set<Way> ways = Topology.ways((from, to) -> (outgoing ? from : to) == node && random.nextInt(4) > 0);
                boolean blocks = random.nextBoolean();
                cutLinks(blocks ? ways : Set.of(), blocks ? Set.of() : ways);
            }
            case RESET -> {
                cluster.announce("reset the connections of " + node, Event.LINK_FAULT);
                cluster.network.resetLinks(node);
            }
            case FREEZE -> freeze(boot);
            case SLOW_DISK ->
                boot.disk.extraFsyncNanos =
                        TimeUnit.MILLISECONDS.toNanos(lasting("slow disk on " + node, 4L << random.nextInt(8)));
            case LATE_THREADS ->
                boot.host.delayThreads(
                        8, Duration.ofMillis(lasting("late threads on " + node, 1L << random.nextInt(8))));
            case LATENCY ->
                cluster.network.delayNanos.put(
                        node, TimeUnit.MILLISECONDS.toNanos(lasting("latency from " + node, 2L << random.nextInt(8))));
        }
    }

    void crash(char node) {
        countdowns.remove(node);
        if (cluster.hasPower(node)) {
            cluster.crash(node, powerCuts && random.nextInt(10) > 0);
            agent(node).downUntilMillis = cluster.trace.millis() + (30L << random.nextInt(8));
            if (random.nextInt(8) == 0) {
                countdowns.put(node, 1 + random.nextInt(12)); // during its recovery
            }
        }
    }

    private void split(Set<Character> side) {
        cluster.partition(side, random.nextBoolean());
        linksFailed();
    }

    private void cutLinks(Set<Way> blocked, Set<Way> muted) {
        Set<Way> all = new HashSet<>(blocked);
        if (random.nextBoolean()) {
            all.addAll(cluster.topology().blocked());
        }
        cluster.cutLinks(all, muted, random.nextBoolean());
        linksFailed();
    }

    /** Leaders that do not know yet get a long uncommitted tail, and are asked to confirm themselves. */
    private void linksFailed() {
        healLater();
        cluster.network.later(() -> {
            for (Boot boot : cluster.running()) {
                for (Replica replica : boot.replicas.values()) {
                    long term = replica.leaderTerm;
                    if (term > 0 && !boot.isFrozen() && replica.runs()) {
                        replica.propose(term, random.nextInt(3) == 0 ? 30 : 1, Replica.SMALL_BYTES);
                        replica.reads.barrier();
                    }
                }
            }
        });
    }

    private void freeze(Boot boot) {
        if (boot.isFrozen() || !boot.isOpen()) {
            return;
        }
        int millis = 200 + random.nextInt(2_000);
        cluster.announce("freeze " + boot.name + " for " + millis + " ms", Event.FREEZE);
        boolean noticed = millis > NOTICED_PAUSE_MILLIS && boot.store().timeoutSlackMillis() == 0;
        boot.host.freeze(Duration.ofMillis(millis));
        boot.frozenUntilNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        for (Replica replica : boot.replicas.values()) {
            long term = replica.leaderTerm;
            if (term > 0) {
                // Only heartbeats that are sent after the pause count. Nobody can be elected sooner than this.
                Claim claim = new Claim(
                        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(100),
                        replica.group.monitor.commits.index(),
                        term);
                agent(boot.name).submit(thawed -> {
                    replica.reads.barrier();
                    if (noticed && thawed.equals(boot) && !boot.isFrozen()) {
                        replica.reads.afterPause(claim, term);
                    }
                });
            }
        }
    }

    private long lasting(String fault, long millis) {
        cluster.note(fault + ": " + millis + " ms");
        healLater();
        return millis;
    }

    private void healLater() {
        healAtMillis = cluster.trace.millis() + (200L << random.nextInt(5)) + random.nextInt(500);
    }

    private NodeAgent agent(char node) {
        return agents.get(node - 'A');
    }

    private char anyNode() {
        return Topology.NODES.get(random.nextInt(Topology.NODES.size()));
    }
}
