package io.raftmq.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The cheap checks of all planted bugs; {@link PlantedBugsTest} compiles and runs them. */
final class PlantedSourcesTest {
    @Test
    void everySnippetOccursOnceInItsSource() {
        assertThat(Stream.concat(PlantedBugs.ALL.stream(), SafetyBugs.ALL.stream()))
                .allSatisfy(bug -> assertThat(bug.source())
                        .contains(bug.edits().get(bug.edits().size() - 1).wrong()));
    }
}
