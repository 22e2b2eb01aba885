package io.raftmq.chaos.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.SettingTable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The pages in {@code docs/reference} match the code. {@code -Ddocs.update=true} rewrites them. */
final class ReferenceTest {
    @Test
    void commands() throws IOException {
        check("cli.md", new CliReference().markdown());
    }

    @Test
    void settings() throws IOException {
        check("configuration.md", SettingTable.markdown());
    }

    @Test
    void errors() throws IOException {
        check("errors.md", ErrorReference.markdown());
    }

    @Test
    void limits() throws IOException {
        check("limits.md", LimitReference.markdown());
    }

    @Test
    void featureLevels() throws IOException {
        check("feature-levels.md", FeatureLevelReference.markdown());
    }

    @Test
    void metrics(@TempDir Path dataDirectory) throws Exception {
        check("metrics.md", MetricReference.markdown(dataDirectory));
    }

    private static void check(String name, String generated) throws IOException {
        Path page = Repository.ROOT.resolve("docs/reference").resolve(name);
        if (Boolean.getBoolean("docs.update")) {
            Files.writeString(page, generated);
        }
        assertThat(page)
                .as("to regenerate it, run ReferenceTest with -Ddocs.update=true (see CONTRIBUTING.md)")
                .usingCharset(StandardCharsets.UTF_8)
                .hasContent(generated);
    }
}
