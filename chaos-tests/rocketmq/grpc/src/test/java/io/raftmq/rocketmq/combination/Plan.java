package io.raftmq.rocketmq.combination;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What a seed draws before its history runs.
 *
 * @param smallLog whether {@code log.max.bytes} is at its minimum
 */
record Plan(
        long seed,
        boolean tier,
        Standby standby,
        boolean smallLog,
        int loops,
        List<WorkloadPlan> workloads,
        List<Operation> operations,
        List<Scenario> scenarios,
        List<ScheduledFault> faults) {
    private static final int WORKLOADS = 14;
    private static final int CANDIDATES = 200;
    /** So few workloads cannot cover all pairs of traits, so those of two features come first. */
    private static final int FEATURE_WEIGHT = 10;

    /** Whether the cluster has a standby site, and how that becomes active. Without one, a fourth node gives moves a target. */
    enum Standby {
        NONE(4, 0),
        SWITCH(3, 3),
        PROMOTION(3, 1);

        final int activeNodes;
        final int standbyNodes;

        Standby(int activeNodes, int standbyNodes) {
            this.activeNodes = activeNodes;
            this.standbyNodes = standbyNodes;
        }
    }

    record ScheduledFault(Fault fault, int node, int startMs, int durationMs) {
        @Override
        public String toString() {
            return "%s (node %d) after %d ms for %d ms".formatted(fault, node, startMs, durationMs);
        }
    }

    static Plan draw(long seed) {
        Random random = random(seed, "plan");
        boolean tier = random.nextBoolean();
        Standby standby = pick(List.of(Standby.values()), random);
        Fault stop = pick(List.of(Fault.KILL, Fault.POWER_CUT, Fault.POWER_CUT, Fault.SITE_POWER_CUT), random);
        Stream<ScheduledFault> drawn = Stream.of(Fault.values())
                .filter(fault -> !fault.isClockStep())
                .filter(fault -> tier || fault != Fault.STORE_OUTAGE)
                .filter(fault -> fault.stopsNodes() ? fault == stop : random.nextInt(4) > 0)
                .map(fault -> new ScheduledFault(
                        fault,
                        1 + random.nextInt(standby.activeNodes),
                        random.nextInt(10_000),
                        500 + random.nextInt(6_000)));
        // Every history has these, for long enough that the leaders follow them.
        Random clocks = random(seed, "clocks");
        Stream<ScheduledFault> steps = Stream.of(Fault.values())
                .filter(Fault::isClockStep)
                .map(fault -> new ScheduledFault(
                        fault,
                        1 + clocks.nextInt(standby.activeNodes),
                        clocks.nextInt(8_000),
                        3_500 + clocks.nextInt(3_000)));
        List<ScheduledFault> faults = Stream.concat(drawn, steps).toList();
        return new Plan(
                seed,
                tier,
                standby,
                random.nextBoolean(),
                1 + random.nextInt(3),
                drawWorkloads(tier, random),
                shuffled(List.of(Operation.values()), random),
                shuffled(List.of(Scenario.values()), random).stream()
                        .filter(scenario -> standby == Standby.NONE || scenario != Scenario.MOVES_UNDER_SPLITS)
                        .toList(),
                faults);
    }

    /** Each is the candidate that covers the most new pairs. */
    private static List<WorkloadPlan> drawWorkloads(boolean tier, Random random) {
        List<WorkloadPlan> workloads = new ArrayList<>();
        Set<List<Object>> covered = new HashSet<>();
        while (workloads.size() < WORKLOADS) {
            WorkloadPlan best = Stream.generate(() -> WorkloadPlan.draw("w" + workloads.size(), tier, random))
                    .limit(CANDIDATES)
                    .max(Comparator.comparingInt(candidate -> candidate.pairs().stream()
                            .filter(pair -> !covered.contains(pair))
                            .mapToInt(pair -> pair.stream().allMatch(Feature.class::isInstance) ? FEATURE_WEIGHT : 1)
                            .sum()))
                    .orElseThrow();
            workloads.add(best);
            covered.addAll(best.pairs());
        }
        return workloads;
    }

    /** The nodes of the site that is active at the start. */
    List<Integer> firstSite() {
        return IntStream.rangeClosed(1, standby.activeNodes).boxed().toList();
    }

    /** Each purpose has its own generator, so that the order of threads changes no other's draws. */
    Random random(Object purpose) {
        return random(seed, purpose.toString());
    }

    private static Random random(long seed, String purpose) {
        return new Random(new SplittableRandom(seed ^ ((long) purpose.hashCode() << 32)).nextLong());
    }

    static <T> T pick(List<T> choices, Random random) {
        return choices.get(random.nextInt(choices.size()));
    }

    static <T> List<T> shuffled(List<T> items, Random random) {
        List<T> copy = new ArrayList<>(items);
        Collections.shuffle(copy, random);
        return copy;
    }

    @Override
    public String toString() {
        return "seed %d: tier %s, standby %s, small log %s, %d loops, %s, %s"
                        .formatted(seed, tier, standby, smallLog, loops, operations, scenarios)
                + Stream.concat(workloads.stream(), faults.stream())
                        .map(each -> "\n  " + each)
                        .collect(Collectors.joining());
    }
}
