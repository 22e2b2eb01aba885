package io.raftmq.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The general checkers catch each planted bug by its expected symptom on every seed, and find nothing in the clean build on the same seeds. */
@Tag("cluster")
final class PlantedBugsTest {
    static List<PlantedBug> bugs() {
        return PlantedBugs.ALL;
    }

    @ParameterizedTest
    @EnumSource
    void theCleanBuildRaisesNothing(Hunt hunt) throws ReflectiveOperationException {
        for (long seed : hunt.seeds) {
            assertThatCode(() -> hunt.in(PlantedWorld.clean(hunt)).accept(seed)).doesNotThrowAnyException();
        }
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isCaughtOnEachSeed(PlantedBug bug) throws Exception {
        PlantedWorld world = PlantedWorld.with(bug);
        for (long seed : bug.hunt().seeds) {
            Throwable caught = catchThrowable(() -> bug.hunt().in(world).accept(seed));
            assertThat(caught).as("%s, seed %s", bug, seed).isNotNull();
            if (!bug.explains(caught)) {
                throw new AssertionError(
                        bug + ", seed " + seed + ": the failure does not match " + bug.symptom(), caught);
            }
        }
    }
}
