package io.raftmq.rocketmq.grpc;

import static io.raftmq.rocketmq.grpc.RetryingConsumers.GROUPS;
import static io.raftmq.rocketmq.grpc.RetryingConsumers.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.client.Admin;
import io.raftmq.client.GroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RetryPolicy;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.admin.ClusterAdmin;
import io.raftmq.client.cli.backup.BackupRun;
import io.raftmq.client.cli.backup.Transfer;
import io.raftmq.client.objectstore.ChunkFormat;
import io.raftmq.client.objectstore.DirectoryStore;
import io.raftmq.client.objectstore.ObjectStore;
import io.raftmq.rocketmq.Broker;
import io.raftmq.rocketmq.grpc.RestoreLedger.Phase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * A backup is taken while consumers of every protocol fail and retry, and a node is killed. After the restore each group must receive,
 * as a message or a dead letter, all that was acknowledged before the backup and that it had not processed by the backup's end.
 */
@Isolated
class BackupChaosTest {
    private static final long SEED = Long.getLong("chaos.seed", 1);
    private static final int PARTITIONS = 3;
    private static final int MESSAGES = 90;
    private static final String NO_DRAIN = "rocketmq.drain-time=0s";

    private final RestoreLedger ledger = new RestoreLedger(SEED);
    private final CompletableFuture<Void> backupBegan = new CompletableFuture<>();
    private final List<String> promised =
            IntStream.range(0, MESSAGES).mapToObj(i -> "order-" + i).toList();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path store;

    @Test
    @Timeout(value = 60, unit = TimeUnit.MINUTES)
    void everyGroupReceivesWhatItWasOwed() throws Exception {
        try (Broker broker = Broker.start("backup-source", 3, NO_DRAIN);
                RaftMqClient client = RaftMqClient.connect(broker.bootstrap());
                RetryingConsumers consumers = new RetryingConsumers(broker, client, this::processOnceTheBackupRuns)) {
            try {
                prepare(client, consumers);
                backUpUnderFaults(broker, client);
            } finally {
                backupBegan.complete(null);
            }
        }
        assertThat(ledger.owed(GROUPS, promised)).containsOnlyKeys(GROUPS);
        ledger.enter(Phase.RESTORED);
        try (Broker broker = Broker.start("backup-target", 1, NO_DRAIN);
                RaftMqClient client = RaftMqClient.connect(broker.bootstrap());
                RetryingConsumers consumers = new RetryingConsumers(broker, client, ledger::process)) {
            System.out.println(broker.raftmq("restore", store.toString(), "--yes"));
            consumers.start();
            consumers.readDeadLetters();
            for (String group : RetryingConsumers.CLASSIC) {
                Thread.sleep(
                        ClassicRetries.remainingDelay(client.admin(), group).toMillis());
            }
            try {
                Fixture.await(
                        "all that is owed", () -> ledger.owed(GROUPS, promised).isEmpty());
            } catch (AssertionError e) {
                throw new AssertionError("lost with seed " + SEED + ": " + ledger.owed(GROUPS, promised), e);
            }
            for (String group : GROUPS) {
                assertThat(ledger.receivedAfterRestore(group))
                        .as("%s keeps its progress", group)
                        .isSubsetOf(promised);
            }
        }
    }

    /** Holds the orders back, so that they fail after the backup has listed the topics. */
    private boolean processOnceTheBackupRuns(String group, String body) {
        if (body.startsWith("order-")) {
            backupBegan.join();
        }
        return ledger.process(group, body);
    }

    private void prepare(RaftMqClient client, RetryingConsumers consumers) throws Exception {
        Admin admin = client.admin();
        admin.createTopic("clicks", 1, TopicSettings.defaults());
        admin.createTopic(TOPIC, PARTITIONS, TopicSettings.defaults());
        admin.createTopic(
                "%RETRY%classic", PARTITIONS, TopicSettings.defaults()); // retries then move between partitions
        RetryingConsumers.LEASING.forEach(group -> admin.alterGroup(
                group,
                GroupSettings.unchanged()
                        .withMaxAttempts(2 + Math.floorMod(SEED + group.hashCode(), 3) * 3)
                        .withRetry(RetryPolicy.fixed(Duration.ofSeconds(1)))));
        consumers.start();
        try (Producer producer = client.producer()) {
            producer.send(Message.of("clicks", new byte[1]));
            List<String> early =
                    IntStream.range(0, PARTITIONS).mapToObj(i -> "early-" + i).toList();
            // Repeated, since some groups start at the end of a partition when they first reach it.
            Fixture.await("every group in every partition", () -> {
                send(producer, early);
                Thread.sleep(200);
                return ledger.owed(GROUPS, early).isEmpty();
            });
            for (String group : GROUPS) {
                Fixture.await("the commits of " + group, () -> isAtEnd(admin, group));
            }
            ledger.enter(Phase.FAILING);
            send(producer, promised);
        }
    }

    /** The store stalls at the first topic until the classic groups have moved their failures, and then slows each chunk. */
    private void backUpUnderFaults(Broker broker, RaftMqClient client) throws Exception {
        ObjectStore directory = new DirectoryStore(store);
        SplittableRandom random = new SplittableRandom(SEED);
        int killAt = 1 + random.nextInt(4 * PARTITIONS);
        AtomicInteger chunks = new AtomicInteger();
        ObjectStore slow = (ObjectStore) java.lang.reflect.Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ObjectStore.class}, (proxy, method, args) -> {
                    if (method.getName().equals("put") && ((String) args[0]).startsWith(ChunkFormat.PREFIX)) {
                        if (backupBegan.complete(null)) {
                            awaitFailures(client.admin());
                        } else if (chunks.incrementAndGet() == killAt) {
                            broker.kill(2 + random.nextInt(2));
                        }
                        Thread.sleep(random.nextInt(500));
                    }
                    return method.invoke(directory, args);
                });
        BackupRun.Result result = new BackupRun(
                        ((ClusterAdmin) client.admin()).backups(),
                        slow,
                        new Transfer(-1, line -> {}),
                        System.err::println)
                .run(false, false);
        ledger.enter(Phase.AFTER_BACKUP);
        assertThat(result.manifest().getGapsList()).isEmpty();
        assertThat(chunks).hasValueGreaterThanOrEqualTo(killAt);
    }

    private void awaitFailures(Admin admin) throws Exception {
        for (String group : GROUPS) {
            Fixture.await("failures of " + group, () -> ledger.failures(group) > 0);
        }
        for (String group : RetryingConsumers.CLASSIC) {
            Fixture.await(group + " to pass its failures", () -> isAtEnd(admin, group));
        }
    }

    private static boolean isAtEnd(Admin admin, String group) {
        return admin.groupProgress(group, TOPIC).stream()
                .allMatch(each -> each.outstanding() == 0 && each.offset() == each.endOffset());
    }

    private static void send(Producer producer, List<String> bodies) {
        for (int i = 0; i < bodies.size(); i++) {
            producer.send(Message.builder(TOPIC)
                    .partition(i % PARTITIONS)
                    .body(bodies.get(i))
                    .build());
        }
    }
}
