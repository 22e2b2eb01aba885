package io.raftmq.broker.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A forwarded change waits in a socket while its node is cut off. It must not undo a later one when the link returns. */
@Tag("cluster")
class AbandonedChangeTest {
    private static final long HOUR_MS = Duration.ofHours(1).toMillis();
    private static final long WEEK_MS = Duration.ofDays(7).toMillis();

    @Test
    void aRetentionThatWasGivenUpDoesNotReplaceALaterOne(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of())) {
            cluster.createTopic("orders", 1);
            int leader = cluster.metaLeader();
            int isolated = leader % 3 + 1;
            int third = isolated % 3 + 1;
            Nodes.awaitMetadataSpread(cluster.running());
            try (WireProbe first = new WireProbe(cluster.node(isolated).clientPort());
                    WireProbe second = new WireProbe(cluster.node(third).clientPort())) {
                assertThat(first.ask(ApiKey.ALTER_TOPIC, retention(2 * HOUR_MS)).failed())
                        .isFalse();

                cluster.host(isolated).cutOff(cluster.host(leader));
                cluster.host(isolated).cutOff(cluster.host(third));
                assertThat(first.ask(ApiKey.ALTER_TOPIC, retention(HOUR_MS)).failed())
                        .isTrue();
                assertThat(second.ask(ApiKey.ALTER_TOPIC, retention(WEEK_MS)).failed())
                        .isFalse();
            }
            cluster.host(isolated).reconnect(cluster.host(leader));
            cluster.host(isolated).reconnect(cluster.host(third));
            Thread.sleep(Duration.ofSeconds(5));

            assertThat(cluster.metadata().getTopicsList())
                    .filteredOn(topic -> topic.getName().equals("orders"))
                    .extracting(topic -> topic.getSettings().getRetentionMs())
                    .containsExactly(WEEK_MS);
        }
    }

    private static AlterTopicRequest retention(long ms) {
        return AlterTopicRequest.newBuilder()
                .setName("orders")
                .setChange(TopicSettingsChange.newBuilder().setRetentionMs(ms))
                .build();
    }
}
