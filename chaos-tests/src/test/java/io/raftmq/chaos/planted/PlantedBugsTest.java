package io.raftmq.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The general checkers catch each planted bug by its expected symptom, and find nothing in the clean build on the same seeds.
 * {@code chaos.seed} chooses one of each checker's seeds; {@code -Dplanted.all-seeds=true} takes them all.
 */
@Tag("cluster")
@Tag("realtime")
@Tag("release")
final class PlantedBugsTest {
    private static List<Long> seeds(Hunt hunt) {
        return Boolean.getBoolean("planted.all-seeds")
                ? hunt.seeds
                : List.of(hunt.seeds.get(Math.floorMod(Long.getLong("chaos.seed", 1), hunt.seeds.size())));
    }

    static List<PlantedBug> bugs() {
        return PlantedBugs.ALL;
    }

    static Stream<Hunt> hunts() {
        return bugs().stream().map(PlantedBug::hunt).distinct();
    }

    @ParameterizedTest
    @MethodSource("hunts")
    void theCleanBuildRaisesNothing(Hunt hunt) throws ReflectiveOperationException {
        for (long seed : seeds(hunt)) {
            assertThatCode(() -> hunt.in(PlantedWorld.clean(hunt)).accept(seed)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isCaughtOnEachSeed(PlantedBug bug) throws Exception {
        PlantedWorld world = PlantedWorld.with(bug);
        for (long seed : seeds(bug.hunt())) {
            Throwable caught = catchThrowable(() -> bug.hunt().in(world).accept(seed));
            assertThat(caught).as("%s, seed %s", bug, seed).isNotNull();
            if (!bug.explains(caught)) {
                throw new AssertionError(
                        bug + ", seed " + seed + ": the failure does not match " + bug.symptom(), caught);
            }
        }
    }
}
