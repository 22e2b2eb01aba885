package io.raftmq.chaos.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class OfferedNamesTest {
    @Test
    void everyNameOfAReleaseIsStillOffered(@TempDir Path scratch) throws Exception {
        Set<String> released = new TreeSet<>();
        for (Release release : Release.released()) {
            if (Files.exists(release.names())) {
                released.addAll(Files.readAllLines(release.names()));
            }
        }
        assertThat(released).isNotEmpty();
        released.removeAll(OfferedNames.of(scratch));
        assertThat(released).as("removed or changed since a release").isEmpty();
    }
}
