package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Today's readers and writers against the bytes that each release wrote. See {@code src/test/releases/README.md}. */
final class FormatsTest {
    @TempDir
    Path scratch;

    static List<Arguments> fixtures() throws IOException {
        List<Release> releases = new ArrayList<>(Release.released());
        releases.add(Release.UNRELEASED);
        List<Arguments> fixtures = new ArrayList<>();
        for (Release release : releases) {
            for (Format format : Format.values()) {
                if (!release.read(format).isEmpty()) {
                    fixtures.add(Arguments.of(release, format));
                }
            }
        }
        return fixtures;
    }

    static Stream<Arguments> deterministicFixtures() throws IOException {
        return fixtures().stream().filter(fixture -> ((Format) fixture.get()[1]).deterministic);
    }

    @ParameterizedTest
    @MethodSource("fixtures")
    void readersFindTheExpectedValues(Release release, Format format) throws Exception {
        format.verifier.verify(release.read(format), scratch);
    }

    @ParameterizedTest
    @MethodSource("deterministicFixtures")
    void writersProduceTheSameBytes(Release release, Format format) throws Exception {
        Map<String, byte[]> today = format.writer.write(scratch);
        release.read(format)
                .forEach((name, bytes) ->
                        assertThat(today.get(name)).as(name).inHexadecimal().isEqualTo(bytes));
    }

    /** Fails for a new record type, frame kind, API, error code or Protobuf field until it is pinned. */
    @ParameterizedTest
    @EnumSource
    void everySampleHasAFixture(Format format) throws Exception {
        Set<String> pinned = Release.releasedSamples(format);
        pinned.addAll(Release.UNRELEASED.read(format).keySet());
        assertThat(pinned).as("the fixtures of %s", format).isNotEmpty();
        if (format.deterministic) {
            assertThat(format.writer.write(scratch).keySet().stream().filter(name -> !pinned.contains(name)))
                    .as(
                            "samples without a fixture: run PinFixtures#unreleased (chaos-tests/src/test/releases/README.md)")
                    .isEmpty();
        }
    }
}
