package io.raftmq.chaos.release;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.raftmq.broker.tool.dump.DumpCommand;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/** {@code raftmq dump} finds {@link ClusterContent} in each directory of a release, also in the one that was copied while its node ran. */
final class ReleasedDumpTest {
    @TempDir
    Path directory;

    @ParameterizedTest
    @MethodSource("io.raftmq.chaos.release.Release#released")
    void everyDirectoryCanBeDumped(Release release) throws IOException {
        Archive.extract(release.cluster(), directory);
        for (int node : release.nodes()) {
            List<JsonNode> lines = dump(node, 0);
            assertThat(values(lines, "messages", "message", "body")).isEqualTo(ClusterContent.BODIES);
            assertThat(values(lines, "messages", "timer", "deliverAt"))
                    .containsExactly(ClusterContent.FAR_TIMER.toString());
            assertThat(values(lines, "messages", "transaction", "body")).containsExactly("transaction open");
            assertThat(values(lines, "messages", "group", "offset")).endsWith("" + ClusterContent.PULL_OFFSET);
            assertThat(values(lines, "work", "dead-letter", "body")).containsExactly("dead letter");
            assertThat(values(lines, "work", "group", "oldestUnacked")).endsWith("1");
            assertThat(values(lines, "work", "group", "outstanding")).endsWith("3");
            assertThat(values(lines, "trimmed", "message", "offset"))
                    .doesNotContain("0")
                    .endsWith("" + (ClusterContent.TRIMMED_MESSAGES - 1));
        }

        Files.delete(directory.resolve("n1/store/state/CURRENT"));
        List<JsonNode> rebuilt = dump(1, 1);
        assertThat(values(rebuilt, "messages", "message", "body")).isEqualTo(ClusterContent.BODIES);
        assertThat(values(rebuilt, "trimmed", "message", "body"))
                .endsWith(ClusterContent.COMPRESSIBLE + (ClusterContent.TRIMMED_MESSAGES - 1));
    }

    private List<JsonNode> dump(int node, int status) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int actual = new CommandLine(new DumpCommand(out, err))
                .execute("--dir", directory.resolve("n" + node).toString());
        assertThat(actual).as(err.toString(UTF_8)).isEqualTo(status);
        return new ObjectMapper()
                .readerFor(JsonNode.class)
                .<JsonNode>readValues(out.toByteArray())
                .readAll();
    }

    private static List<String> values(List<JsonNode> lines, String topic, String type, String key) {
        return lines.stream()
                .filter(line -> line.path("topic").asText().equals(topic)
                        && line.path("type").asText().equals(type))
                .map(line -> line.path(key).asText())
                .toList();
    }
}
