package io.raftmq.store.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.store.GroupId;
import io.raftmq.store.ScrubFinding;
import io.raftmq.store.StateBatch;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StateScrubTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"*.sst", "MANIFEST-*", "CURRENT"})
    void aCorruptFileIsNamedAndTheNodeGoesOn(String files) throws IOException {
        List<String> faults = new ArrayList<>();
        try (StateStore store = StateStore.open(
                new StateOptions(directory, 1 << 20, 1 << 20), (what, cause) -> faults.add(what), () -> {})) {
            try (StateBatch batch = store.group(new GroupId(1, 0)).newBatch()) {
                batch.put(new byte[] {1}, new byte[100]);
                batch.commit(1, 1);
            }
            store.flush();
            assertThat(scrub(store)).isEmpty();

            Path file = first(files);
            try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
                bytes.seek(10);
                int was = bytes.read();
                bytes.seek(10);
                bytes.write(was ^ 1);
            }

            assertThat(scrub(store)).singleElement().satisfies(finding -> {
                assertThat(finding.description()).contains(file.toString());
                assertThat(finding.repaired()).isFalse();
            });
            assertThat(faults).isEmpty();
        }
    }

    private Path first(String glob) throws IOException {
        try (DirectoryStream<Path> matches = Files.newDirectoryStream(directory, glob)) {
            return matches.iterator().next();
        }
    }

    private static List<ScrubFinding> scrub(StateStore store) {
        List<ScrubFinding> findings = new ArrayList<>();
        store.scrub().run(bytes -> {}, findings::add);
        return findings;
    }

    @Test
    void theManifestIsReplacedAtAFewMegabytes() throws IOException {
        StateStore.open(new StateOptions(directory, 1 << 20, 1 << 20), (what, cause) -> {}, () -> {})
                .close();

        assertThat(Files.readAllLines(first("OPTIONS-*")))
                .filteredOn(line -> line.contains("max_manifest_file_size"))
                .containsExactly("  max_manifest_file_size=4194304");
    }
}
