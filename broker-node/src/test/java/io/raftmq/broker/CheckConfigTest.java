package io.raftmq.broker;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.cluster.identity.DataDirectory;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CheckConfigTest {
    @TempDir
    Path dir;

    @Test
    void anUnusableDataDirectoryIsAWarning() throws Exception {
        Path data = dir.resolve("new/data");
        assertThat(check(data, 1)).doesNotContain("not usable");
        assertThat(data).doesNotExist();
        assertThat(check(dir, 1)).contains("no identity file");
        assertThat(check(dir.resolve("node.properties/data"), 1)).contains("is not a directory");
        try (DataDirectory running = DataDirectory.open(data, 1, UUID.randomUUID())) {
            assertThat(check(data, running.identity().nodeId())).doesNotContain("not usable");
            assertThat(check(data, 2)).contains("warning: data.dir is not usable", "belongs to node 1");
        }
    }

    private String check(Path data, int node) throws IOException {
        Path file = Files.writeString(dir.resolve("node.properties"), "node.id=" + node + "\ndata.dir=" + data);
        StringWriter out = new StringWriter();
        assertThat(new CommandLine(new ServerCommand())
                        .setOut(new PrintWriter(out))
                        .execute("--config", file.toString(), "--check-config"))
                .isZero();
        return out.toString();
    }
}
