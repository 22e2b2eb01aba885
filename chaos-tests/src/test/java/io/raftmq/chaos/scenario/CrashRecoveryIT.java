package io.raftmq.chaos.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.chaos.cluster.Deadline;
import io.raftmq.chaos.cluster.Pace;
import io.raftmq.chaos.cluster.ProcessCluster;
import io.raftmq.chaos.cluster.SharedClassArchive;
import io.raftmq.chaos.history.History;
import io.raftmq.chaos.shop.ShopDay;
import io.raftmq.chaos.shop.ShopScenario;
import io.raftmq.chaos.shop.audit.Audit;
import io.raftmq.chaos.workload.Judgement;
import io.raftmq.chaos.workload.LogDrain;
import io.raftmq.chaos.workload.LogSenders;
import io.raftmq.chaos.workload.Topics;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicDescription;
import io.raftmq.client.TopicPartition;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Three node processes lose a disk, die all at once, and run the example shop. {@code deploy/kill-all} and {@code deploy/example-shop} run longer. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(SharedClassArchive.class)
class CrashRecoveryIT {
    private static final String TOPIC = "wiped";
    private static final int PARTITIONS = 3;
    private static final int VICTIM = 2;
    private static final int RETAINED = 3_000;
    private static final Duration CATCH_UP = Duration.ofSeconds(90);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static ProcessCluster cluster;

    @BeforeAll
    static void start() {
        cluster = ProcessCluster.of(directory, 3);
        cluster.start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void acknowledgedMessagesSurviveTheDeathOfAllNodes() {
        assertThat(new KillAllRounds(cluster, line -> {}).run(2, 1_000)).hasToString("no anomalies");
    }

    @Test
    @Order(2)
    void aWipedNodeServesEverythingAgain() {
        History history = new History(4_000_000);
        try (RaftMqClient client = RaftMqClient.connect(cluster.bootstrap())) {
            Topics.create(client, TOPIC, PARTITIONS);
            try (LogSenders load = new LogSenders(client, TOPIC, PARTITIONS, history, 2, 500)) {
                load.start();
                Deadline.await(CATCH_UP, () -> load.acked() > RETAINED, () -> load.acked() + " acknowledged");
                cluster.kill(VICTIM);
                cluster.wipe(VICTIM);
                cluster.restart(VICTIM);
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    awaitServedByVictim(client, new TopicPartition(TOPIC, partition));
                }
            }
            assertThat(Judgement.of(client, TOPIC, PARTITIONS, history).toString())
                    .isEqualTo("no anomalies");
        }
    }

    @Test
    @Order(3) // its many partitions would slow the other tests' restarts
    @Timeout(value = 20, unit = TimeUnit.MINUTES) // longer than the scenario's own patience, which says what is missing
    void theBooksBalanceWhileLeadersAndServicesAreKilled() throws Exception {
        Path books = Files.createDirectory(directory.resolve("shop"));
        Audit audit = new ShopScenario(cluster, books, new ShopDay(1, 40, 2, 10), new Console(System.out)).run();
        assertThat(audit.unbalanced()).isEmpty();
        assertThat(audit.orders()).isEqualTo(40);
        assertThat(audit.paid()).isPositive();
        assertThat(audit.good()).as(audit.line()).isTrue();
    }

    /** Makes the node the leader, which it refuses while it is catching up, and reads everything while it leads. */
    private static void awaitServedByVictim(RaftMqClient client, TopicPartition where) {
        String[] last = {"nothing was tried"};
        Pace.await(
                CATCH_UP,
                () -> {
                    TopicDescription.Partition before = state(client, where);
                    if (before.leader() != VICTIM) {
                        last[0] = transfer(client, where);
                        return false;
                    }
                    List<Long> offsets = new ArrayList<>();
                    LogDrain.readPartition(client, where, message -> offsets.add(message.offset()));
                    assertThat(offsets)
                            .as("all that is retained")
                            .isEqualTo(
                                    LongStream.range(0, offsets.size()).boxed().toList())
                            .hasSizeGreaterThan(RETAINED / PARTITIONS / 2);
                    // The cluster balances leaders by itself: only what one and the same leader gave proves something.
                    TopicDescription.Partition after = state(client, where);
                    last[0] = "leader " + after.leader() + " in term " + after.leaderTerm();
                    return after.leader() == VICTIM && after.leaderTerm() == before.leaderTerm();
                },
                () -> where + " is served by node " + VICTIM + "; last: " + last[0]);
    }

    private static String transfer(RaftMqClient client, TopicPartition where) {
        try {
            client.admin().transferLeader(where, VICTIM);
            return "leadership is being handed over";
        } catch (RaftMqException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private static TopicDescription.Partition state(RaftMqClient client, TopicPartition where) {
        return Topics.partitions(client, where.topic()).get(where.partition());
    }
}
