package io.raftmq.broker.system.cluster;

import static io.raftmq.broker.NodeInternals.servicesOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.EventLoop;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.simulation.Simulation;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** JRaft holds a group's lock while it fsyncs a vote. An event loop that waited for that lock would silence its whole node. */
@Tag("cluster")
class SlowVoteTest {
    private static final int PARTITIONS = 24;
    private static final int PROBE_MS = 100;

    @Test
    void aNodeWithASlowDiskKeepsItsEventLoopRunningWhileItsLeadersChange(@TempDir Path dir) throws Exception {
        assumeTrue(Simulation.isActive());
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of("node.loops", "1"));
                RaftMqClient client = RaftMqClient.connect(
                        "127.0.0.1:" + cluster.node(cluster.metaLeader()).clientPort())) {
            cluster.createTopic("orders", PARTITIONS);
            Producer producer = client.producer();
            for (int partition = 0; partition < PARTITIONS; partition++) {
                producer.send(message(partition));
            }
            int slow = cluster.metaLeader() % 3 + 1;
            List<Integer> fast = List.of(slow % 3 + 1, (slow + 1) % 3 + 1);
            EventLoop loop = servicesOf(cluster.node(slow)).loops().next();
            Thread thread = loop.submit(Thread::currentThread).get();

            cluster.host(slow).slowFsync(Duration.ofMillis(2_300));
            Set<String> waits = new TreeSet<>();
            for (int round = 0; round < 200; round++) {
                for (int partition = round % 4; partition < PARTITIONS; partition += 4) {
                    var unused = producer.sendAsync(message(partition));
                }
                if (round % 5 == 4) {
                    transferInBackground(client, round / 5 % PARTITIONS, fast.get(round % 2));
                }
                Future<?> probe = loop.submit(() -> {});
                Thread.sleep(PROBE_MS);
                if (!probe.isDone()) {
                    waits.add(Arrays.stream(thread.getStackTrace())
                            .map(Object::toString)
                            .filter(frame -> !frame.contains("io.raftmq.simulation") && !frame.contains("io.netty"))
                            .collect(Collectors.joining("\n  ", "\n", "")));
                }
            }
            cluster.host(slow).heal();

            assertThat(waits).as("where the event loop waited").isEmpty();
        }
    }

    private static void transferInBackground(RaftMqClient client, int partition, int to) {
        new Thread(() -> {
                    try {
                        client.admin().transferLeader(new TopicPartition("orders", partition), to);
                    } catch (RaftMqException refused) {
                        System.out.println("transfer refused: " + refused);
                    }
                })
                .start();
    }

    private static Message message(int partition) {
        return Message.builder("orders").partition(partition).body("x").build();
    }
}
