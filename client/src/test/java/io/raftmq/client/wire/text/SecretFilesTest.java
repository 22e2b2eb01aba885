package io.raftmq.client.wire.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.client.wire.scram.ClusterKey;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Password and cluster key files as editors save them. */
class SecretFilesTest {
    @TempDir
    Path dir;

    @Test
    void aPasswordIsTheFirstLine() throws Exception {
        assertThat(read("tiger-lily\nmore", UTF_8)).isEqualTo(new PasswordFile("tiger-lily", false));
        assertThat(read("\uFEFFtiger-lily\r\n", UTF_8)).isEqualTo(new PasswordFile("tiger-lily", true));
        assertThat(read("\uFEFFtiger-上-lily\r\n", UTF_16LE)).isEqualTo(new PasswordFile("tiger-上-lily", false));
        assertThat(read("tiger-lily \n", UTF_8).password()).isEqualTo("tiger-lily ");
    }

    @Test
    void aProblemNamesFileAndCause() {
        assertThatThrownBy(() -> read("\ntiger-lily\n", UTF_8)).hasMessageContaining(".txt: line 1 is empty");
        assertThatThrownBy(() -> read("größe", ISO_8859_1)).hasMessageContaining(".txt: line 1 is not UTF-8");
        assertThatThrownBy(() -> PasswordFile.read(dir.resolve("absent")))
                .hasMessageEndingWith("absent cannot be read: no such file");
        assertThatThrownBy(() -> PasswordFile.read(dir)).hasMessageEndingWith("it is a directory");
    }

    @Test
    void aClusterKeyMayHaveABomOrBeUtf16() throws Exception {
        String key = "k".repeat(32);
        for (Charset charset : List.of(UTF_8, UTF_16LE)) {
            assertThat(ClusterKey.read(write("\uFEFF" + key + "\r\n", charset))).containsExactly(key.toCharArray());
        }
    }

    private PasswordFile read(String text, Charset charset) throws Exception {
        return PasswordFile.read(write(text, charset));
    }

    private Path write(String text, Charset charset) throws Exception {
        return Files.writeString(Files.createTempFile(dir, "secret", ".txt"), text, charset);
    }
}
