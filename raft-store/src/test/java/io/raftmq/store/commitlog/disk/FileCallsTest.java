package io.raftmq.store.commitlog.disk;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The log falls back on writing zeroes, so no other test notices if these calls stop working. */
@EnabledOnOs(OS.LINUX)
class FileCallsTest {
    @TempDir
    Path directory;

    @Test
    void extendsAFileWithZeroes() throws IOException {
        Path file = Files.write(directory.resolve("segment"), new byte[] {7});

        assertThat(FileCalls.extend(file, 1, 4)).isTrue();

        assertThat(file).hasBinaryContent(new byte[] {7, 0, 0, 0});
    }

    @Test
    void reportsARefusedCall() throws IOException {
        assertThat(FileCalls.extend(directory.resolve("missing"), 0, 4)).isFalse();
        assertThat(FileCalls.extend(Files.createFile(directory.resolve("segment")), 4, 0))
                .isFalse();
    }
}
