package io.raftmq.broker.system.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.tool.migrate.FakeRocketMq;
import io.raftmq.client.TopicPartition;
import io.raftmq.store.GroupId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A recovery changes the cluster's id, and leaves a partition of an unrelated topic offline. */
@Tag("cluster")
class MigrationAfterRecoveryTest {
    @Test
    void theMirrorContinuesFromItsCheckpoints(@TempDir Path dir) throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 1, Map.of("retention.check", "100ms", "feature.level", "3"));
                FakeRocketMq source = new FakeRocketMq()) {
            String from = " --from " + source.address() + " --access-key ops --secret-key-file "
                    + Files.writeString(dir.resolve("secret"), FakeRocketMq.SECRET);
            String mirror = "migrate mirror --until-caught-up" + from;
            long unrelated = cluster.createTopic("unrelated", 1);
            cluster.produce(unrelated, 0);
            source.queue("orders", "a:0").range(0, 5).offsets.put("slow", 2L);
            source.groups.put("slow", List.of());
            Orders.command(cluster.node(1), 0, mirror);
            Orders.command(cluster.node(1), 0, "migrate group slow" + from);
            Orders.command(cluster.node(1), 0, "topic alter orders --retention 1s");
            try (Orders orders = Orders.at(cluster.node(1))) {
                Nodes.await(
                        "only the checkpoint is left",
                        () -> orders.client()
                                .admin()
                                .message(new TopicPartition("orders", 0), 4)
                                .isEmpty());
            }
            Orders.command(cluster.node(1), 0, "topic alter orders --retention none");

            cluster.stop(1);
            RecoverRun.makeUnusable(cluster, new GroupId(unrelated, 0));
            assertThat(RecoverRun.on(cluster, 1, "--confirm").output()).containsPattern("unrelated +0 +offline");
            cluster.start(1);

            source.queue("orders", "a:0").range(0, 8);
            assertThat(Orders.command(cluster.node(1), 0, mirror)).contains("copied 3 messages");
            assertThat(Orders.command(cluster.node(1), 1, "migrate verify" + from))
                    .contains("unknown whether group slow received");
            Orders.command(cluster.node(1), 0, "migrate verify --ignore-group slow" + from);
            source.queue("unrelated", "a:0");
            assertThat(Orders.command(cluster.node(1), 1, mirror)).contains("is offline");
        }
    }
}
