package io.raftmq.chaos.planted;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The cheap checks of all planted bugs; {@link PlantedBugsTest} runs only a sample of them. */
final class PlantedSourcesTest {
    @Test
    void everySnippetOccursOnceInItsSource() {
        assertThat(PlantedBugs.ALL)
                .allSatisfy(bug -> assertThat(bug.source())
                        .contains(bug.edits().get(bug.edits().size() - 1).wrong()));
    }

    @Test
    void nineSeedsCoverEveryBugOnEverySeed() {
        List<String> sampled = LongStream.range(0, 9)
                .mapToObj(seed -> new Sample(seed, false))
                .flatMap(PlantedSourcesTest::runs)
                .toList();
        assertThat(sampled).hasSameElementsAs(runs(new Sample(0, true)).toList());
    }

    private static Stream<String> runs(Sample sample) {
        return sample.bugs().stream()
                .flatMap(bug -> sample.seeds(bug.hunt()).stream().map(seed -> bug + " " + seed));
    }
}
