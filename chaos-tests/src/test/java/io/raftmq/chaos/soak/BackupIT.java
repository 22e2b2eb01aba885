package io.raftmq.chaos.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.history.Event;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.scenario.Runbook;
import io.raftmq.chaos.workload.Judgement;
import io.raftmq.chaos.workload.LogDrain;
import io.raftmq.chaos.workload.LogSenders;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The backup runbook: leaders are killed during a backup under load, and the backup is restored to a smaller cluster. */
@ExtendWith(SharedClassArchive.class)
class BackupIT {
    private static final Duration PATIENCE = Duration.ofSeconds(120);
    private static final String TIMEOUT = "--timeout=120s";
    private static final int PARTITIONS = 3;
    private static final int BULK_MESSAGES = 24;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path dir;

    @Test
    void aBackupTakenUnderFaultsRestoresEverythingAcknowledgedBeforeIt() throws Exception {
        Runbook runbook = new Runbook(
                "backup.md", Map.of("/backups/raftmq", dir.resolve("store").toString()));
        History history = new History(1_000_000);
        long began;
        try (ProcessCluster cluster = ProcessCluster.of(dir.resolve("old"), 3)) {
            cluster.start();
            String at = "--bootstrap=" + cluster.bootstrap();
            try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap());
                    LogSenders load = new LogSenders(client, "orders", PARTITIONS, history, 2, 200)) {
                Topics.create(client, "orders", PARTITIONS);
                load.start();
                Deadline.await(PATIENCE, () -> load.acked() > 200, () -> "the first sends");
                runbook.run("backup create /backups", at, TIMEOUT).ok();
                sendBulk(client);
                began = history.now();
                CompletableFuture<Runbook.Result> backup = CompletableFuture.supplyAsync(
                        () -> runbook.run("backup create /backups", at, TIMEOUT, "--rate=1MiB"));
                killWhileBulkIsRead(cluster, client, backup);
                backup.join().ok();
            }
        }
        assertThat(runbook.run("backup prune").ok()).contains("deleted 1 backup and");
        runbook.run("backup verify").ok();
        assertThat(runbook.run("backup list").ok().lines()).hasSize(2);

        try (ProcessCluster cluster = ProcessCluster.of(dir.resolve("new"), 2)) {
            cluster.start();
            String at = "--bootstrap=" + cluster.bootstrap();
            runbook.run("restore /backups/raftmq --yes", at, TIMEOUT).ok();
            cluster.killAtOnce(List.of(1, 2));
            cluster.start();
            try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
                assertThat(Topics.partitions(client, "orders"))
                        .allMatch(each -> each.replicas().size() == 2);
                assertThat(Judgement.of(client, "orders", PARTITIONS, promisedBefore(history, began)))
                        .hasToString("no anomalies");
                List<Integer> bulk = new ArrayList<>();
                LogDrain.read(client, "bulk", 1, message -> bulk.add((int) message.body()[0]));
                assertThat(bulk)
                        .isEqualTo(IntStream.range(0, BULK_MESSAGES).boxed().toList());
                try (Producer producer =
                        client.producer(ProducerOptions.builder().build())) {
                    assertThat(producer.send(Message.of("bulk", new byte[1])).offset())
                            .isEqualTo(BULK_MESSAGES);
                }
                assertThat(cluster.quarantined()).isEmpty();
            }
        }
    }

    private static void sendBulk(RaftMqClient client) {
        Topics.create(client, "bulk", 1);
        try (Producer producer = client.producer(ProducerOptions.builder().build())) {
            for (int i = 0; i < BULK_MESSAGES; i++) {
                byte[] body = new byte[256 << 10];
                body[0] = (byte) i;
                producer.send(Message.of("bulk", body));
            }
        }
    }

    /** A partition's directory appears with its state chunk, and the rate keeps the reads of its log going for seconds after that. */
    private void killWhileBulkIsRead(ProcessCluster cluster, RaftMqClient client, CompletableFuture<?> backup) {
        int leader = Topics.partitions(client, "bulk").get(0).leader();
        Deadline.await(
                PATIENCE,
                () -> dir.resolve("store/chunks").toFile().list().length > PARTITIONS || backup.isDone(),
                () -> "the state of topic bulk is saved");
        cluster.kill(leader);
        cluster.restart(leader);
        cluster.kill(leader % 3 + 1);
    }

    /** A send that was acknowledged after the backup began may be in it or not. */
    private static History promisedBefore(History history, long began) {
        List<Event> events = history.events();
        History promised = new History(1_000_000);
        for (Event event : events) {
            Event kept = event instanceof Event.SendAcknowledged ack && ack.nanos() >= began
                    ? new Event.SendUnknown(ack.nanos(), ack.stamp(), "after the backup began")
                    : event;
            promised.add(nanos -> kept);
        }
        return promised;
    }
}
