package io.raftmq.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.tier.Seaweed;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.objectstore.ObjectStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The backup runbook against a real S3 server, SeaweedFS, on loopback. */
@ExtendWith(SharedClassArchive.class)
class BackupS3IT {
    private static final String STORE = "s3://backups/raftmq";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @Test
    void aDeletedTopicReturnsFromS3() throws Exception {
        assumeTrue(Seaweed.isInstalled(), Seaweed.PROGRAM + " is missing; .ci/run shows how to install SeaweedFS");
        ProcessCluster cluster = ProcessCluster.of(dir.resolve("cluster"), 1);
        int base = cluster.layout().node(1).clientPort() + 30; // the unused end of the cluster's range
        String endpoint = "http://127.0.0.1:" + (base + 1);
        Path keys = Files.write(dir.resolve("keys"), Seaweed.KEYS);
        Runbook runbook = new Runbook(
                "backup.md",
                Map.of(
                        "/backups/raftmq",
                        STORE,
                        "https://s3.example.com",
                        endpoint,
                        "/etc/raftmq/s3-keys",
                        keys.toString()));
        String server = "--s3-endpoint=" + endpoint;
        String login = "--s3-keys-file=" + keys;
        byte[] body = new byte[3 << 20];
        new Random(1).nextBytes(body);
        try (Seaweed weed = new Seaweed(dir, base);
                cluster) {
            cluster.start();
            String at = "--bootstrap=" + cluster.bootstrap();
            ObjectStore store = weed.open(STORE);
            store.put("probe", new byte[] {1, 2, 3, 4}); // retried until SeaweedFS is up; creates the bucket
            assertThat(store.get("probe", 1, 2)).containsExactly(2, 3);
            try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
                    Producer producer =
                            client.producer(ProducerOptions.builder().build())) {
                client.admin().createTopic("orders", 1, TopicSettings.defaults());
                for (int i = 0; i < 2; i++) {
                    producer.send(Message.of("orders", body));
                    runbook.run("backup create s3:", at).ok();
                }
                assertThat(runbook.run("backup prune", server, login).ok()).contains("deleted 1 backup and 1 chunk of");
                assertThat(store.list("locks/")).isEmpty();
                assertThat(store.get("absent", 1)).isNull();

                client.admin().deleteTopic("orders");
                runbook.run("restore /backups/raftmq --topic", at, server, login)
                        .ok();
                for (int offset = 0; offset < 2; offset++) {
                    assertThat(client.admin()
                                    .message(new TopicPartition("orders-restored", 0), offset)
                                    .orElseThrow()
                                    .body())
                            .isEqualTo(body);
                }

                Files.write(keys, List.of("test-key", "not-the-secret"));
                assertThat(runbook.run("backup list", server, login).err())
                        .contains("HTTP 403")
                        .doesNotContain("not-the-secret");
                weed.close();
                Runbook.Result down = runbook.run("backup create s3:", at, "--timeout=5s");
                assertThat(down.exit()).isEqualTo(1);
                assertThat(down.err()).contains("cannot write", STORE, "refused");
                assertThat(producer.send(Message.of("orders-restored", new byte[1]))
                                .offset())
                        .isEqualTo(2);
            }
        }
    }
}
