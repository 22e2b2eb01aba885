package io.raftmq.broker.monitor.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RotatingFileTest {
    @TempDir
    Path dir;

    @Test
    void keepsTheNewestFilesAndSplitsNoLine() throws Exception {
        Path log = Files.writeString(dir.resolve("node.log"), "0\n");
        try (RotatingFile out = new RotatingFile(log, 5, 2)) {
            for (int line = 1; line <= 8; line++) {
                out.write((line + "\n").getBytes(UTF_8));
            }
        }
        assertThat(log).hasContent("8\n");
        assertThat(dir.resolve("node.log.1")).hasContent("6\n7\n");
        assertThat(dir.resolve("node.log.2")).hasContent("4\n5\n");
        assertThat(dir.resolve("node.log.3")).doesNotExist();
    }

    @Test
    void reopensAFileThatWasRenamed() throws Exception {
        Path log = dir.resolve("node.log");
        try (RotatingFile out = new RotatingFile(log, -1, 1)) {
            out.write('a');
            Files.move(log, dir.resolve("first"));
            out.write('b');
            Files.move(log, dir.resolve("second"));
            Files.createFile(log);
            out.write('c');
        }
        assertThat(dir.resolve("first")).hasContent("a");
        assertThat(dir.resolve("second")).hasContent("b");
        assertThat(log).hasContent("c");
    }

    @Test
    void leavesASymbolicLinkInPlace() throws Exception {
        Path link = Files.createSymbolicLink(dir.resolve("link"), dir.resolve("target"));
        try (RotatingFile out = new RotatingFile(link, 1, 1)) {
            out.write('a');
            out.write('b');
        }
        assertThat(link).isSymbolicLink().hasContent("ab");
    }
}
