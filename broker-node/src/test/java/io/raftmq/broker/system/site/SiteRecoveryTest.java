package io.raftmq.broker.system.site;

import static io.raftmq.broker.NodeInternals.apiOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.NodeInternals;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.StoredEntry;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.partition.query.Archive;
import io.raftmq.broker.replica.archive.TierStore;
import io.raftmq.broker.tool.dump.DumpCommand;
import io.raftmq.broker.tool.recovery.RecoveryFiles;
import io.raftmq.broker.tool.recovery.RecoveryReport;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.meta.model.Replica;
import io.raftmq.store.GroupId;
import io.raftmq.store.PeerAddress;
import io.raftmq.store.raft.IncompleteCopies;
import io.raftmq.store.raft.RaftStoreOptions;
import io.raftmq.store.raft.StoppedStore;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code raftmq recover} in clusters that span two sites. */
@Tag("cluster")
final class SiteRecoveryTest {
    private static final Map<String, String> QUICK_STOP = Map.of("shutdown.transfer", "0s");

    @TempDir
    Path dir;

    private TestCluster cluster;

    @Test
    void theOldSiteReturnsAfterAPromotionTakesOverAndIsLostAgain() throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 1, 1, QUICK_STOP)) {
            cluster = sites.cluster();
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.create("orders", 3);
                sendTimerAndHalfMessage(orders);
                awaitApplied(sites, 2);
                cluster.stop(2);
                orders.send("orders", 3, 5);
            }
            cluster.stop(1);

            assertThat(recover(2, "1")).contains("new active site: b").containsPattern("orders +0 +uncertain +2 +2 ");
            assertThat(reported(2, "orders").get("firstReusedOffset").asLong()).isEqualTo(3);
            cluster.start(2);
            Files.createDirectory(cluster.directory(1).resolve("fenced.new")); // the fence cannot be written
            assertFenced(1);
            assertThat(dump(1, "orders", 3)).containsExactly(3, 4);
            Files.move(cluster.directory(1), dir.resolve("lost"));
            cluster.start(1);
            try (Orders orders = Orders.at(cluster.node(2));
                    TransactionProducer checker = transactions(orders, TransactionDecision.COMMIT)) {
                orders.send("orders", 3, 6);
                assertThat(orders.receive("held", 2)).containsExactlyInAnyOrder(0, 1);
                assertThat(checker.stats().asked()).isPositive();
            }
            awaitApplied(sites, 1);
            assertThat(apiOf(cluster.node(1)).image().sites().standby()).isEqualTo("a");
            Orders.command(cluster.node(2), 0, "site switch a --yes");
            assertContinuesAt(1, "orders", 6);
            awaitApplied(sites, 2);
            cluster.stop(1);

            // Stands for a node of site a that only the command reaches.
            try (TestCluster behindTheLink = new TestCluster(dir.resolve("reached"), 1, Map.of("node.site", "a"))) {
                String promote = "site promote b --confirm -b 127.0.0.1:"
                        + cluster.node(2).clientPort() + "," + behindTheLink.bootstrap();
                ByteArrayOutputStream out = new ByteArrayOutputStream();
                assertThat(RaftMqCli.run(out, out, promote.split(" ")))
                        .as("%s", out)
                        .isOne();
                assertThat(RaftMqCli.run(out, out, (promote + " --allow-reachable").split(" ")))
                        .as("%s", out)
                        .isZero();
                assertThat(out.toString(UTF_8))
                        .containsSubsequence("checked by this command", "warning: the other site still answers")
                        .containsPattern("orders +0 +uncertain +2 +6 ");
            }
            assertContinuesAt(2, "orders", 7);
        }
    }

    @Test
    void incompleteCopiesAndALaggingBucketLoseOnlyWhatNeverArrived() throws Exception {
        Path bucket = dir.resolve("tier");
        try (SiteCluster sites = new SiteCluster(
                dir,
                1,
                1,
                Map.of(
                        "shutdown.transfer",
                        "0s",
                        "tier.store",
                        bucket.toString(),
                        "tier.chunk.age",
                        "100ms",
                        "retention.check",
                        "100ms"))) {
            cluster = sites.cluster();
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.create("partial", 5);
                for (String topic : List.of("uploaded", "lagging")) {
                    orders.client()
                            .admin()
                            .createTopic(topic, 1, TopicSettings.defaults().withLocalRetention(Duration.ofHours(1)));
                    orders.send(topic, 0, 5);
                    Nodes.await("the upload", () -> archive(1, topic).archivedOffset() == 5);
                }
            }
            awaitApplied(sites, 2);
            GroupId partial = id("partial");
            GroupId uploaded = id("uploaded");
            GroupId lagging = id("lagging");
            cluster.stop(2);
            cluster.stop(1);
            IncompleteCopies.cutBefore(cluster.directory(2), partial, "partial#3.");
            IncompleteCopies.cutBefore(cluster.directory(2), uploaded, "uploaded#3.");
            Files.move(bucket.resolve(TierStore.prefix(lagging)), dir.resolve("not-replicated"));

            assertThat(RecoverRun.on(cluster, 2, "--lost-nodes", "1").output()).contains("Nothing was changed");
            RecoverRun refused = RecoverRun.on(cluster, 2, "--lost-nodes", "1", "--confirm", "--allow-empty");
            assertThat(refused.status()).isOne();
            assertThat(refused.output()).contains("2 copies are incomplete", "add --allow-incomplete");
            assertThat(RecoverRun.on(cluster, 2, "--lost-nodes", "1", "--confirm", "--allow-incomplete")
                            .output())
                    .containsPattern(
                            "partial +0 +uncertain +2 +2 +- +the copy is incomplete; LOST: \\d+ missing entries, offsets 3-4");
            assertThat(reported(2, "uploaded").get("lostOffsets")).isEmpty();
            cluster.start(2);
            Orders.command(cluster.node(2), 0, "topic alter lagging --local-retention 1ms");
            Nodes.await(
                    "the local trim",
                    () -> archive(2, "lagging").localBytes() == 0
                            && cluster.node(2)
                                            .view()
                                            .store()
                                            .group(lagging)
                                            .orElseThrow()
                                            .firstIndex()
                                    >= archive(2, "lagging").localFrom());
            assertContinuesAt(2, "lagging", 5);
            assertContinuesAt(2, "uploaded", 5);
            try (Orders orders = Orders.at(cluster.node(2))) {
                orders.send("partial", 5, 6);
                assertThat(orders.receive("partial", 4)).containsExactlyInAnyOrder(0, 1, 2, 5);
                assertThat(Orders.command(cluster.node(2), 0, "site salvage --confirm --dir " + cluster.directory(1)))
                        .contains("Sent 2 messages");
                assertThat(orders.receive("partial", 2)).containsExactlyInAnyOrder(3, 4);
            }
        }
    }

    @Test
    void theStandbySuppliesWhatTheActiveSiteLostAndStaysTheStandby() throws Exception {
        try (SiteCluster sites = new SiteCluster(dir, 3, 1, QUICK_STOP)) {
            cluster = sites.cluster();
            long uid = cluster.createTopic("orders", 1);
            sites.awaitCopied();
            cluster.stop(3);

            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.send("orders", 0, 3);
            }
            awaitApplied(4, new GroupId(uid, 0));
            Nodes.awaitMetadataSpread(cluster.running());
            cluster.close();

            assertThat(recover(3, "1,2", 4))
                    .doesNotContain("new active site")
                    .containsPattern("orders +0 +uncertain +4 ");
            cluster.startTogether(3, 4);
            Nodes.await(
                    "only node 3 votes",
                    () -> apiOf(cluster.node(3))
                                    .image()
                                    .partition(new GroupId(uid, 0))
                                    .filter(partition -> nodes(partition.replicas())
                                                    .equals(List.of(3))
                                            && nodes(partition.learners()).equals(List.of(4)))
                                    .isPresent()
                            && cluster.node(3)
                                            .view()
                                            .store()
                                            .group(GroupId.METADATA)
                                            .orElseThrow()
                                            .membership()
                                            .voters()
                                            .size()
                                    == 1
                            && cluster.metaLeader() == 3);
            cluster.stop(4);
            assertContinuesAt(3, "orders", 3);
        }
    }

    @Test
    void twoRacksWithFourReplicasLoseNoMessageWhenOneRackIsLost() throws Exception {
        try (TestCluster racks =
                new TestCluster(dir, 4, id -> Map.of("rack", id <= 2 ? "a" : "b", "shutdown.transfer", "0s"))) {
            cluster = racks;
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.client()
                        .admin()
                        .createTopic("orders", 1, TopicSettings.defaults().withReplicationFactor(4));
                orders.send("orders", 0, 2);
                cluster.stop(3);
                orders.send("orders", 2, 5);
            }
            cluster.close();

            assertThat(recover(3, "1,2", 4)).containsPattern("orders +0 +uncertain +4 ");
            cluster.startTogether(3, 4);
            assertContinuesAt(4, "orders", 5);
        }
    }

    @Test
    void aQuickOpenChecksTheWholeLogOnceItFindsDamage() throws Exception {
        GroupId id;
        try (TestCluster single = new TestCluster(dir, 1, QUICK_STOP);
                Orders orders = Orders.at(single.node(1))) {
            cluster = single;
            orders.create("orders", 3);
            id = id("orders");
        }
        StoredEntry.inMetadata(cluster.directory(1), "orders").losePayload();
        StoredEntry.inPartition(cluster.directory(1), "orders#1.").losePayload();

        RaftStoreOptions options =
                RaftStoreOptions.of(cluster.directory(1).resolve("store"), "test", new PeerAddress("127.0.0.1", 1, 0));
        try (StoppedStore store = StoppedStore.openQuickly(
                options.withCommitLog(options.commitLog().withSegments(16 << 20, 1 << 20)), (what, cause) -> {
                    throw new AssertionError(what, cause);
                })) {
            assertThat(store.gaps().of(id)).hasSize(1);
        }
    }

    private String recover(int node, String lost, int... others) throws Exception {
        CompletableFuture<?>[] waiting = new CompletableFuture<?>[others.length];
        for (int i = 0; i < others.length; i++) {
            waiting[i] = RecoverRun.waitOn(cluster, others[i]);
        }
        RecoverRun run = RecoverRun.on(cluster, node, "--lost-nodes", lost, "--confirm", "--allow-empty");
        assertThat(run.status()).as(run.output()).isZero();
        CompletableFuture.allOf(waiting).join();
        return run.output();
    }

    private JsonNode reported(int node, String topic) {
        return RecoveryReport.json(
                        new RecoveryFiles(cluster.directory(node)).finished().get(0))
                .findParents("topic")
                .stream()
                .filter(row -> row.get("topic").asText().equals(topic))
                .findFirst()
                .orElseThrow();
    }

    private void assertContinuesAt(int node, String topic, int offset) throws Exception {
        try (Orders orders = Orders.at(cluster.node(node))) {
            orders.send(topic, offset, offset + 1);
            assertThat(orders.pull(topic, offset)).hasSize(offset + 1);
        }
    }

    private void assertFenced(int node) throws Exception {
        CompletableFuture<String> stopped = new CompletableFuture<>();
        try (BrokerNode old = new BrokerNode(
                Nodes.config(node, cluster.directory(node), cluster.settings(node)),
                (what, cause) -> stopped.complete(what),
                stopped::complete)) {
            old.start();
            Nodes.await("the old node stops", stopped::isDone);
            assertThat(NodeInternals.isFenced(old))
                    .as("it stops without a drain")
                    .isTrue();
        }
        assertThat(stopped.join()).contains("is fenced");
    }

    private List<Integer> dump(int node, String topic, long fromOffset) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        new CommandLine(new DumpCommand(out, out))
                .execute(
                        "--dir",
                        cluster.directory(node).toString(),
                        "--topic",
                        topic,
                        "--from-offset",
                        Long.toString(fromOffset));
        return Orders.numbersIn(out.toString(UTF_8));
    }

    private static void sendTimerAndHalfMessage(Orders orders) {
        orders.create("held", 0);
        try (Producer producer = orders.client().producer();
                TransactionProducer undecided = transactions(orders, TransactionDecision.UNKNOWN)) {
            undecided.begin(
                    List.of(Message.builder("held").body(Orders.body("held", 0)).build()));
            producer.send(Message.builder("held")
                    .body(Orders.body("held", 1))
                    .delay(Duration.ofSeconds(2))
                    .build());
        }
    }

    private static TransactionProducer transactions(Orders orders, TransactionDecision answer) {
        Duration soon = Duration.ofMillis(200);
        return orders.client()
                .transactionProducer(
                        TransactionProducerOptions.builder("payments")
                                .topic("held")
                                .firstCheck(soon)
                                .checkInterval(soon)
                                .maxCheckInterval(soon)
                                .build(),
                        check -> answer);
    }

    private void awaitApplied(SiteCluster sites, int standby) throws Exception {
        sites.awaitCopied();
        for (GroupId id : cluster.node(standby).view().store().localGroups()) {
            awaitApplied(standby, id);
        }
    }

    private void awaitApplied(int standby, GroupId id) throws Exception {
        long newest = cluster.running().stream()
                .mapToLong(node -> applied(node, id))
                .max()
                .orElseThrow();
        Nodes.await(id + " is applied on the standby", () -> applied(cluster.node(standby), id) >= newest);
    }

    private static long applied(BrokerNode node, GroupId id) {
        return node.view()
                .store()
                .group(id)
                .map(group -> group.state().appliedIndex())
                .orElse(0L);
    }

    private Archive archive(int node, String topic) {
        return Archive.of(
                cluster.node(node).view().store().group(id(topic)).orElseThrow().state());
    }

    private GroupId id(String topic) {
        return apiOf(cluster.running().get(0))
                .image()
                .topic(topic)
                .orElseThrow()
                .group(0);
    }

    private static List<Integer> nodes(List<Replica> replicas) {
        return replicas.stream().map(Replica::node).toList();
    }
}
