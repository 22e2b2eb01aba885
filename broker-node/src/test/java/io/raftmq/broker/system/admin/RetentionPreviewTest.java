package io.raftmq.broker.system.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.ClassicMember;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.PartitionUsage;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.ops.Losses;
import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Previews of losses that depend on more than the setting that changes. */
@Tag("cluster")
class RetentionPreviewTest {
    private static final Duration SECOND = Duration.ofSeconds(1);

    @Test
    void deadLettersAreCountedByTheBrokersClock(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir, Map.of()));
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.clientPort());
                Producer producer = client.producer()) {
            client.admin().createTopic("orders", 1, TopicSettings.defaults());
            producer.send(Message.of("orders", new byte[1]));
            try (SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                    .subscribe("orders")
                    .startFrom(StartFrom.earliest())
                    .build())) {
                consumer.reject(
                        consumer.receive(1, Duration.ofMinutes(1), Duration.ofSeconds(10))
                                .get(0),
                        "invalid");
            }
            Thread.sleep(2 * SECOND.toMillis());

            Host laptop = new Host("laptop");
            laptop.shiftClock(Duration.ofHours(-8));
            Map<String, String> brief = Map.of("dead-letter-retention", "1s");
            assertThat(laptop.call(() -> Losses.ofAlteringGroup(client.admin(), "billing", brief)
                            .groups()))
                    .containsExactly(new PartitionUsage.Group("billing", 0, 1));
        }
    }

    @Test
    void waitingRetriesGoWithTheLongestRetention(@TempDir Path dir) throws Exception {
        Map<String, String> settings =
                Map.of("rocketmq.namesrv.port", "0", "rocketmq.broker.port", "0", "retention.check", "1s");
        String retries = "%RETRY%billing";
        TopicSettings brief = TopicSettings.defaults().withRetention(SECOND);
        try (BrokerNode node = Nodes.start(Nodes.config(1, dir, settings));
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.clientPort());
                Producer producer = client.producer();
                ClassicMember member = new ClassicMember(node, "member", "billing", retries)) {
            Admin admin = client.admin();
            admin.createTopic("orders", 1, TopicSettings.defaults());
            admin.createTopic(retries, 1, brief);
            Nodes.await("the group's offset", () -> {
                member.ask(15, Map.of("commitOffset", "0"), "");
                return admin.describeGroup("billing").isPresent()
                        && admin.groupProgress("billing", retries).get(0).offset() == 0;
            });
            producer.send(Message.of(retries, new byte[1]));
            Thread.sleep(2 * SECOND.toMillis());

            List<PartitionUsage.Group> lost = List.of(new PartitionUsage.Group("billing", 1, 0));
            assertThat(Losses.ofAlteringTopic(admin, "orders", Map.of("retention", "1h"))
                            .groups())
                    .isEmpty();
            assertThat(Losses.ofAlteringTopic(admin, "orders", Map.of("retention", "1s"))
                            .groups())
                    .isEqualTo(lost);
            assertThat(Losses.ofDeletingTopic(admin, "orders").groups()).isEqualTo(lost);
            admin.alterTopic("orders", 1, brief);
            Nodes.await(
                    "the retry is deleted",
                    () -> Losses.ofDeletingTopic(admin, retries).isEmpty());

            producer.send(Message.builder(retries)
                    .body("later")
                    .delay(Duration.ofHours(1))
                    .build());
            assertThat(Losses.ofDeletingGroup(admin, "billing").groups())
                    .as("retries that are not due yet")
                    .isEqualTo(lost);
        }
    }
}
