package io.raftmq.broker.system.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.admin.NodeView;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.proto.ProduceRequest;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The index of a tiered topic takes the disk above its threshold. */
@Tag("cluster")
final class TierIndexPressureTest {
    private static final long MIB = 1 << 20;
    private static final long DISK = 10_000 * MIB;

    @Test
    void anotherTopicLosesNothingAndTheTieredOneIsRefusedFirst(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TierCluster tier = TierCluster.start(
                        dir,
                        1,
                        Map.of("log.max.bytes", "128MiB", "log.segment.bytes", "16MiB", "tier.chunk.bytes", "1MiB"));
                Producer producer = tier.client().producer()) {
            TestCluster cluster = tier.cluster();
            long payments = tier.createTopic("payments", 1, TopicSettings.defaults());
            long events = tier.createTopic("events", 1);
            cluster.produce(payments, 0);
            cluster.produce(payments, 1);
            NodeView node = cluster.node(1).view();
            Random random = new Random(1);
            while (node.store().stateBytes(events) < 6 * MIB) {
                Stream.generate(() -> producer.sendAsync(withKeys(random)))
                        .limit(4_000)
                        .toList()
                        .forEach(CompletableFuture::join);
                long flushed = node.store().stats().stateBytes();
                node.store().flushSoon();
                Nodes.await("the flush", () -> node.store().stats().stateBytes() != flushed);
            }
            tier.awaitArchived("events");
            Thread.sleep(11_000); // until its trimmed log no longer counts

            long reclaimable =
                    node.store().stats().logBytesSpare() + node.disk().reading().reclaimable();
            Simulation.setDiskSpace(cluster.directory(1), DISK, DISK * 15 / 100 - reclaimable - 5 * MIB);
            Thread.sleep(2_000);

            WireProbe.Reply refused = cluster.askLeader(
                    events,
                    ApiKey.PRODUCE,
                    ProduceRequest.newBuilder().setTopicUid(events).build(),
                    WireProbe.batch(1, 0, new byte[1]),
                    reply -> true);
            assertThat(refused.failure().getMessage()).contains("no room for the index of tiered topic events");
            cluster.produce(payments, 2);
            assertThat(cluster.fetchAll(payments)).isEqualTo(TestCluster.bodies(3));
        }
    }

    private static Message withKeys(Random random) {
        Message.Builder message = Message.builder("events").body("e");
        random.ints(16).forEach(key -> message.key(Integer.toHexString(key)));
        return message.build();
    }
}
