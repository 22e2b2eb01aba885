package io.raftmq.broker.system.migration;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.SettingsChange;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.RaftMqCli;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
class MigrationRoomTest extends MigrationFixture {
    @Override
    Map<String, String> settings() {
        return Map.of("log.segment.bytes", "16MiB", "log.max.bytes", "72MiB");
    }

    @Override
    boolean requiresLogin() {
        return true;
    }

    @Test
    void theMirrorRefusesABacklogThatDoesNotFitAndPausesBeforeATrim() throws Exception {
        client.admin().createTopic("live", 1, TopicSettings.defaults());
        send("live");
        byte[] noise = new byte[384 << 10];
        new Random(1).nextBytes(noise);
        source.queue("archive", "a:0").range(0, 400).padding =
                Base64.getEncoder().encodeToString(noise);
        migrate("plan").fails(0, "node 1 needs 200.");
        migrate(ONCE).fails(1, "nothing was copied", "node 1 needs 200.", "has room for");
        assertThat(client.admin().listTopics()).containsExactly("live");

        ByteArrayOutputStream output = new ByteArrayOutputStream();
        Thread mirror =
                new Thread(() -> RaftMqCli.run(output, output, arguments(fromSource("mirror --skip-room-check"))));
        mirror.start();
        try {
            Nodes.await(
                    "the mirror pauses",
                    () -> output.toString(UTF_8).contains("paused until there is room: node 1 needs"));
            assertThat(bodies("live", 0)).containsExactly("direct");
            assertThat(client.admin().message(new TopicPartition("archive", 0), 0))
                    .isPresent();
            long end = client.admin().groupProgress("nobody", "archive").get(0).endOffset();
            client.admin()
                    .alterSettings(
                            SettingsChange.setting(Map.of("disk.trim.percent", "99", "disk.refuse.percent", "100")));
            Nodes.await(
                    "the mirror continues",
                    () -> client.admin()
                            .message(new TopicPartition("archive", 0), end)
                            .isPresent());
        } finally {
            mirror.interrupt();
            mirror.join();
        }
    }
}
