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
 * A run takes a {@link Sample}; {@code -Dplanted.all=true} takes all.
 */
@Tag("cluster")
final class PlantedBugsTest {
    private static final Sample SAMPLE = Sample.configured();

    static List<PlantedBug> bugs() {
        return SAMPLE.bugs();
    }

    static Stream<Hunt> hunts() {
        return bugs().stream().map(PlantedBug::hunt).distinct();
    }

    @ParameterizedTest
    @MethodSource("hunts")
    void theCleanBuildRaisesNothing(Hunt hunt) throws ReflectiveOperationException {
        for (long seed : SAMPLE.seeds(hunt)) {
            assertThatCode(() -> hunt.in(PlantedWorld.clean(hunt)).accept(seed)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isCaughtOnEachSeed(PlantedBug bug) throws Exception {
        PlantedWorld world = PlantedWorld.with(bug);
        for (long seed : SAMPLE.seeds(bug.hunt())) {
            Throwable caught = catchThrowable(() -> bug.hunt().in(world).accept(seed));
            assertThat(caught).as("%s, seed %s", bug, seed).isNotNull();
            if (!bug.explains(caught)) {
                throw new AssertionError(
                        bug + ", seed " + seed + ": the failure does not match " + bug.symptom(), caught);
            }
        }
    }
}
