package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Seeded histories that combine features, protocols and faults on virtual time. See docs/internals/simulation.md. */
@Isolated
@Execution(ExecutionMode.SAME_THREAD)
class CombinationTest {
    static LongStream seeds() {
        return LongStream.iterate(Long.getLong("chaos.seed", 1), seed -> seed + 1)
                .limit(Integer.getInteger("combination.histories", 1));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    @Timeout(value = 30, unit = TimeUnit.MINUTES)
    void aHistoryKeepsTheDeliveryContract(long seed, @TempDir Path dir) {
        assumeTrue(Simulation.isActive(), "needs virtual time");
        Plan plan = Plan.draw(seed);
        System.out.println(plan);
        Timeline timeline = new Timeline();
        timeline.require("the history", () -> {
            try (Cluster cluster = new Cluster(plan, timeline, dir);
                    History history = new History(cluster)) {
                history.run();
            }
        });
        assertThat(timeline.violations())
                .withFailMessage(
                        "Replay with -Dchaos.seed=%d%n%s%n%s%n%s",
                        seed, String.join("\n", timeline.violations()), plan, timeline)
                .isEmpty();
    }

    @Test
    void aPlanCoversEveryPairOfFeatures() {
        for (long seed = 1; seed <= 5; seed++) {
            Plan plan = Plan.draw(seed);
            Set<Feature> features = EnumSet.allOf(Feature.class);
            features.removeIf(feature -> feature == Feature.TIER && !plan.tier());
            features.forEach(one -> features.stream()
                    .filter(one::combinesWith)
                    .forEach(other -> assertThat(plan.workloads())
                            .as("%s and %s", one, other)
                            .anyMatch(workload -> workload.has(one) && workload.has(other))));
            assertThat(plan.workloads()).extracting(WorkloadPlan::producer).contains(Protocol.values());
            assertThat(plan.workloads()).extracting(WorkloadPlan::consumer).contains(ConsumerKind.values());
        }
    }
}
