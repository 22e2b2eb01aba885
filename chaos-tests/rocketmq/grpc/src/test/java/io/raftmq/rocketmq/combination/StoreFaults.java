package io.raftmq.rocketmq.combination;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.tier.TierProbe;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Stream;

/** The last faults of a tiered history: objects are lost, and then a copy of the nodes' disks is started in their place. */
record StoreFaults(Cluster cluster, TierProbe probe) {
    private static final String TOPIC = "archived";
    private static final int MESSAGES = 5;

    /** Longer than a new owner's wait and tier.delete.delay together. */
    private static final int CLONE_MS = 14_000;

    void run() throws Exception {
        long uid = cluster.admin()
                .createTopic(TOPIC, 1, TopicSettings.defaults().withLocalRetention(Duration.ofDays(1)))
                .uid();
        // Disk pressure must not free the local copies before their objects are lost.
        cluster.broker.set("tier.chunk.age=100ms", "log.max.bytes=4GiB");
        new ClusterChecks(cluster).awaitReplicas();
        whileStopped(data -> copy(data, data.resolveSibling("snapshot")));
        loseObjects(uid + "-0/");
        startClone(uid + "-0/");
    }

    private void loseObjects(String prefix) throws Exception {
        send();
        probe.awaitUploaded(TOPIC);
        for (String key : cluster.store.keys(prefix)) {
            cluster.store.delete(key);
        }
        cluster.admin().alterTopic(TOPIC, 1, TierProbe.ARCHIVE_AT_ONCE);
        cluster.timeline.within(
                60,
                () -> assertThat(cluster.store.keys(prefix))
                        .as("objects uploaded again")
                        .isNotEmpty());
        probe.awaitArchived(TOPIC);
        for (int offset = 0; offset < MESSAGES; offset++) {
            assertThat(cluster.admin().message(new TopicPartition(TOPIC, 0), offset))
                    .isPresent();
        }
    }

    /** The clone deletes the topic. */
    private void startClone(String prefix) throws Exception {
        String marker = marker();
        cluster.timeline.within(
                60, () -> assertThat(marker()).as("the renewed marker").isNotEqualTo(marker));
        Set<String> objects = cluster.store.keys(prefix);
        whileStopped(data -> {
            Files.move(data, data.resolveSibling("original"));
            Files.move(data.resolveSibling("snapshot"), data);
        });
        assertThat(cluster.broker.raftmq("topic", "delete", TOPIC, "--yes")).contains(TOPIC);
        Thread.sleep(CLONE_MS);

        assertThat(cluster.store.keys(prefix))
                .as("the objects after a clone has run")
                .isEqualTo(objects);
        assertThat(probe.total("raftmq_tier_store_conflict"))
                .isEqualTo(cluster.running().size());
    }

    private String marker() throws IOException {
        return cluster.store.text(Collections.min(cluster.store.keys("marker/")));
    }

    private void send() {
        try (Producer producer =
                cluster.site().nativeClient().producer(ProducerOptions.builder().build())) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(Message.of(TOPIC, new byte[100]));
            }
        }
    }

    private interface DiskAction {
        void run(Path dataDir) throws IOException;
    }

    private void whileStopped(DiskAction action) throws IOException {
        int[] nodes = cluster.running().stream().mapToInt(Integer::intValue).toArray();
        cluster.broker.kill(nodes);
        for (int node : nodes) {
            action.run(cluster.broker.directory().resolve("n" + node).resolve("data"));
        }
        cluster.broker.restart(nodes);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }
}
