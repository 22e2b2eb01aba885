package io.raftmq.chaos.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.config.LoadedConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The release archive's example configurations, also with their commented settings turned on. */
class ConfigExamplesTest {
    private static final Path CONF = Script.DEPLOY.resolve("archive/conf");

    @TempDir
    private Path directory;

    @Test
    void theSingleNodeShowsTheDefaults() throws Exception {
        LoadedConfig uncommented = load(uncommented("node.properties"));
        assertThat(uncommented.values())
                .map(LoadedConfig.Value::assignment)
                .isEqualTo(load(CONF.resolve("node.properties")).values().stream()
                        .map(LoadedConfig.Value::assignment)
                        .toList());
    }

    @Test
    void theClusterNodesExamplesAreValidTogether() throws Exception {
        assertThat(load(CONF.resolve("cluster-node.properties")).config().otherInitialNodes())
                .hasSize(2);
        assertThat(load(uncommented("cluster-node.properties"))
                        .config()
                        .access()
                        .mode())
                .isEqualTo("require");
    }

    private Path uncommented(String name) throws Exception {
        String example = Files.readString(CONF.resolve(name));
        String uncommented = example.replaceAll("(?m)^#(?=\\w)", "");
        assertThat(uncommented).isNotEqualTo(example);
        Path keys = Files.writeString(directory.resolve("s3-keys"), "id\nsecret\n");
        return Files.writeString(directory.resolve(name), uncommented.replace("/etc/raftmq/s3-keys", keys.toString()));
    }

    private static LoadedConfig load(Path file) throws Exception {
        LoadedConfig loaded = LoadedConfig.load(file, Map.of());
        assertThat(loaded.warnings()).isEmpty();
        return loaded;
    }
}
