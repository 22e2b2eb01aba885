package io.raftmq.store.raft.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Many random histories side by side on one cluster. They take their steps at the same time, and share the faults of the nodes,
 * which come between rounds. A history's choices depend on the seed and its number, not on how many others run.
 */
final class Batch {
    private enum Fault {
        RESTART,
        KILL,
        /** Those that were down come back, having missed what the others did, and others fail. */
        SWAP,
        /** All nodes fail, and not all come back. */
        KILL_ALL,
        PARTITION
    }

    private final long seed;
    private final Cluster cluster;
    private final Random faults;
    private final List<RandomSteps> histories = new ArrayList<>();
    private final Map<RandomSteps, AssertionError> failures = new ConcurrentHashMap<>();

    private Batch(long seed, int size, long boundMillis, Cluster cluster) {
        this.seed = seed;
        this.cluster = cluster;
        SplittableRandom seeds = new SplittableRandom(seed);
        this.faults = new Random(seeds.nextLong());
        for (int i = 0; i < size; i++) {
            histories.add(new RandomSteps(cluster.newHistory(boundMillis), new Random(seeds.nextLong())));
        }
    }

    /** Answers the failure of each history that had one, with the invariant, the seed and the steps. */
    static List<AssertionError> run(long seed, int size, long boundMillis, Coverage coverage) {
        try (Cluster cluster = new Cluster(coverage)) {
            return new Batch(seed, size, boundMillis, cluster).run();
        }
    }

    private List<AssertionError> run() {
        // In growing waves: while classes load and code is interpreted, many elections at once would all time out.
        for (int begun = 0; begun < histories.size(); begun = 2 * begun + 1) {
            in(histories.subList(begun, Math.min(histories.size(), 2 * begun + 1)), RandomSteps::begin);
        }
        inEach(RandomSteps::round);
        for (Fault fault : faults()) {
            inEach(RandomSteps::leaveInFlight);
            apply(fault);
            inEach(steps -> {
                steps.history.resume();
                steps.round();
            });
        }
        cluster.heal();
        inEach(steps -> steps.history.finish());
        if (Boolean.getBoolean("raft.sim.steps")) {
            histories.forEach(steps -> System.out.println("seed " + seed + ", " + steps.history.describe()));
        }
        return histories.stream()
                .filter(failures::containsKey)
                .map(failures::get)
                .toList();
    }

    private List<Fault> faults() {
        Fault single = faults.nextBoolean() ? Fault.RESTART : Fault.KILL;
        List<Fault> all = new ArrayList<>(List.of(single, Fault.SWAP, Fault.SWAP, Fault.KILL_ALL, Fault.PARTITION));
        Collections.shuffle(all, faults);
        return all;
    }

    private void apply(Fault fault) {
        Set<Character> down = cluster.topology().down();
        List<Character> up = new ArrayList<>(Topology.NODES);
        up.removeAll(down);
        Collections.shuffle(up, faults);
        if (faults.nextInt(4) > 0) {
            cluster.reconnect();
        }
        switch (fault) {
            case RESTART -> cluster.restart(up.get(0));
            case PARTITION -> cluster.partition(some(up), faults.nextBoolean());
            case KILL_ALL -> {
                Set<Character> back = new TreeSet<>(Topology.NODES);
                back.removeAll(some(up));
                cluster.kill(Set.copyOf(up));
                cluster.start(back);
            }
            case KILL -> {
                cluster.kill(Set.of(up.get(0)));
                if (down.size() > 1) {
                    cluster.start(Set.of(Collections.min(down)));
                }
            }
            case SWAP -> {
                cluster.kill(some(up));
                cluster.start(down);
            }
        }
    }

    private Set<Character> some(List<Character> shuffled) {
        return Set.copyOf(shuffled.subList(0, 1 + faults.nextInt(2)));
    }

    private void inEach(Consumer<RandomSteps> action) {
        in(histories, action);
    }

    private void in(List<RandomSteps> some, Consumer<RandomSteps> action) {
        cluster.inParallel(some, steps -> {
            try {
                if (!failures.containsKey(steps)) {
                    action.accept(steps);
                }
            } catch (AssertionError | RuntimeException e) {
                String what = e instanceof AssertionError ? e.getMessage() : e.toString();
                failures.put(steps, new AssertionError(what + "\nseed " + seed + ", " + steps.history.describe(), e));
            }
        });
    }
}
