package io.raftmq.client.wire;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class BuildTest {
    @Test
    void theCommitFollowsTheVersion() {
        assertThat(fullVersion("version=1.2.3\ncommit=3fcdf6271a2b\n")).isEqualTo("1.2.3+3fcdf6271a2b");
    }

    @Test
    void withoutGitThereIsOnlyTheVersion() {
        assertThat(fullVersion("version=1.2.3\ncommit=\n")).isEqualTo("1.2.3");
        assertThat(fullVersion("version=1.2.3\ncommit=HEAD\n")).isEqualTo("1.2.3");
    }

    @Test
    void withoutMavenTheVersionIsUnknown() {
        assertThat(Build.read(null).fullVersion()).isEqualTo("unknown");
    }

    private static String fullVersion(String recorded) {
        return Build.read(new ByteArrayInputStream(recorded.getBytes(StandardCharsets.UTF_8)))
                .fullVersion();
    }
}
