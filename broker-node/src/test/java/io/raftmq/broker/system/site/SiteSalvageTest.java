package io.raftmq.broker.system.site;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.SiteCluster;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Admin;
import io.raftmq.client.Message;
import io.raftmq.client.MessageId;
import io.raftmq.client.MessageQuery;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.Transaction;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.simulation.Host;
import io.raftmq.simulation.Simulation;
import io.raftmq.store.GroupId;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes 1 to 3 go on after the standby, node 4, has stopped copying, and are then lost. Node 3 is behind the other two. */
@Tag("cluster")
final class SiteSalvageTest {
    private static final List<String> BULK =
            IntStream.range(0, 450).mapToObj(i -> "bulk" + i).toList();
    private static final TopicPartition TIMED = new TopicPartition("timed", 0);

    @TempDir
    Path dir;

    private TestCluster cluster;
    private Admin admin;
    private MessageId conflicting;
    private MessageId open;
    private final Instant due = Instant.ofEpochMilli(System.currentTimeMillis() + 3_600_000);

    @Test
    void whatOnlyTheOldSiteHasArrivesOnce() throws Exception {
        assumeTrue(Simulation.isActive());
        try (SiteCluster sites = new SiteCluster(dir, 3, 1, Map.of("shutdown.transfer", "0s"))) {
            cluster = sites.cluster();
            writeAroundTheCut(sites);
            cluster.abort(1);
            cluster.abort(2);
            RecoverRun promotion = RecoverRun.on(cluster, 4, "--lost-nodes", "1,2,3", "--confirm", "--allow-empty");
            assertThat(promotion.status()).as(promotion.output()).isZero();
            cluster.start(4);
            try (Orders orders = Orders.at(cluster.node(4))) {
                admin = orders.client().admin();
                Nodes.await(
                        "the copied transactions' deadlines have moved",
                        () -> admin.openTransactions("held", "", 10).stream()
                                        .filter(each -> each.expires().isAfter(due))
                                        .count()
                                == 2);
                admin.resolveTransaction(conflicting, TransactionDecision.ROLLBACK);
                admin.deleteTopic("deleted");
                orders.client().producer().send(keyedTimer("set again", 3));
                run(0, "restore --topic uncopied --partition 0 --yes " + dir.resolve("backup"));
                refusesWrongInput();
                previews();
                resumesAfterTheDedupeWindow();
                completesFromTheOtherDirectories();
                repeatsNothingThatHasGoneSince();
            }
        }
    }

    @Test
    void archivedMessagesComeFromTheStoreInOrder() throws Exception {
        assumeTrue(Simulation.isActive());
        Path store = dir.resolve("tier");
        try (SiteCluster sites = new SiteCluster(
                dir,
                3,
                1,
                Map.of("shutdown.transfer", "0s", "tier.store", store.toString(), "retention.check", "200ms"))) {
            cluster = sites.cluster();
            archiveAfterTheCut(sites);
            for (int node : sites.ids(SiteCluster.A)) {
                cluster.stop(node);
            }
            RecoverRun promotion = RecoverRun.on(cluster, 4, "--lost-nodes", "1,2,3", "--confirm");
            assertThat(promotion.status()).as(promotion.output()).isZero();
            cluster.start(4);
            try (Orders orders = Orders.at(cluster.node(4))) {
                admin = orders.client().admin();
                String command = salvage(3) + " --confirm";
                String withoutStore = run(4, command);
                assertThat(bodies("tiered")).isEmpty();
                assertThat(withoutStore).contains("--tier-store is missing");
                assertThat(run(4, command + " --tier-store " + dir.resolve("typo")))
                        .contains("lacks the object");
                assertThat(run(4, salvage(3) + " --skip-missing-objects"))
                        .contains("2 messages are", "Found 1 message");

                run(0, command + " --tier-store " + store);
                assertThat(bodies("tiered")).containsExactly("first", "second", "local");
            }
        }
    }

    /** Node 3 catches up by a snapshot, so not even its trimmed segments have the archived messages. */
    private void archiveAfterTheCut(SiteCluster sites) throws Exception {
        Orders.command(cluster.node(1), 0, "topic create tiered --partitions 1 --local-retention 1h");
        sites.awaitCopied();
        cluster.stop(4);
        cluster.stop(3);
        GroupId id =
                apiOf(cluster.node(1)).image().topic("tiered").orElseThrow().group(0);
        try (Orders orders = Orders.at(cluster.node(1));
                Producer producer = orders.client().producer()) {
            ToLongFunction<String> send = body -> orders.client()
                    .admin()
                    .trace(producer.send(message("tiered", body).build()).messageId())
                    .orElseThrow()
                    .queuedIndex();
            producer.send(message("tiered", "first").build());
            long archived = send.applyAsLong("second");
            Orders.command(cluster.node(1), 0, "topic alter tiered --local-retention 1s");
            Nodes.await(
                    "the messages have left the logs",
                    () -> cluster.running().stream()
                            .allMatch(node ->
                                    node.view().store().group(id).orElseThrow().firstIndex() > archived));
            Orders.command(cluster.node(1), 0, "topic alter tiered --local-retention 1h");
            cluster.start(3);
            long last = send.applyAsLong("local");
            Nodes.await(
                    "node 3 has caught up",
                    () -> cluster.node(3)
                            .view()
                            .store()
                            .group(id)
                            .filter(group -> group.state().appliedIndex() >= last)
                            .isPresent());
        }
    }

    private void writeAroundTheCut(SiteCluster sites) throws Exception {
        try (Orders orders = Orders.at(cluster.node(1))) {
            for (String topic : List.of("orders", "timed", "held", "deleted", "keyed")) {
                orders.client()
                        .admin()
                        .createTopic(topic, 1, TopicSettings.defaults().withDedupeWindow(Duration.ofSeconds(1)));
            }
        }
        try (Orders orders = Orders.at(cluster.node(1));
                Producer producer = orders.client().producer();
                TransactionProducer transactions = orders.client()
                        .transactionProducer(
                                TransactionProducerOptions.builder("payments")
                                        .topic("held")
                                        .timeout(Duration.ofMinutes(10))
                                        .build(),
                                check -> TransactionDecision.UNKNOWN)) {
            admin = orders.client().admin();

            Orders.command(cluster.node(1), 0, "topic create uncopied --partitions 1 --standby-replicas 0");
            producer.send(message("uncopied", "in the backup").build());
            Orders.command(cluster.node(1), 0, "backup create " + dir.resolve("backup"));
            producer.send(message("uncopied", "after the backup").build());
            producer.send(message("orders", "copied").build());
            producer.send(keyedTimer("extended", 0));
            Transaction copied = begin(transactions, "copied");
            Transaction conflict = begin(transactions, "conflict");
            conflicting = conflict.ids().get(0);
            sites.awaitCopied();
            producer.send(
                    message("timed", "copied").delay(Duration.ofSeconds(2)).build());
            sites.awaitCopied();
            cluster.stop(4);

            BULK.forEach(body -> producer.sendAsync(
                    message("orders", body).messageGroup("customer").build()));
            producer.flush();
            producer.send(message("orders", "key").dedupeKey("k").build());
            producer.send(message("deleted", "unwanted").build());
            producer.send(message("timed", "fired").delay(Duration.ofSeconds(3)).build());
            GroupId id =
                    apiOf(cluster.node(1)).image().topic("orders").orElseThrow().group(0);
            Nodes.await(
                    "node 3 has the orders",
                    () -> cluster.running().stream()
                                    .map(node -> node.view()
                                            .store()
                                            .group(id)
                                            .orElseThrow()
                                            .state()
                                            .appliedIndex())
                                    .distinct()
                                    .count()
                            == 1);
            cluster.stop(3);
            Nodes.await(
                    "node 3 is dead",
                    () -> !apiOf(cluster.node(1)).image().node(3).orElseThrow().alive());
            Nodes.await("the timers fire", () -> bodies("timed").size() == 2);

            producer.send(message("orders", "key again").dedupeKey("k").build());
            producer.send(message("timed", "pending").deliverAt(due).build());
            admin.cancelTimer(
                    producer.send(message("timed", "cancelled").deliverAt(due).build())
                            .messageId());
            producer.send(keyedTimer("extended", 1));
            producer.send(keyedTimer("set again", 2));
            sendDelayWithWrongClock();
            copied.commit();
            conflict.commit();
            begin(transactions, "committed").commit();
            begin(transactions, "rolled back").rollback();
            open = begin(transactions, "open").ids().get(0);
            admin.createTopic(
                    "new", 2, TopicSettings.defaults().withReplicationFactor(2).withRetention(Duration.ofDays(9)));
            producer.send(message("new", "first")
                    .partition(1)
                    .tag("paid")
                    .key("17")
                    .property("shop", "x")
                    .build());
        }
    }

    private void sendDelayWithWrongClock() throws Exception {
        Host behind = new Host("behind");
        behind.shiftClock(Duration.ofHours(-8));
        behind.call(() -> {
            try (Orders orders = Orders.at(cluster.node(1));
                    Producer producer = orders.client().producer()) {
                return producer.send(message("orders", "in an hour")
                        .delay(Duration.ofHours(1))
                        .build());
            }
        });
    }

    private void refusesWrongInput() {
        assertThat(run(1, salvage(4))).contains("no promotion has left it behind");
        assertThat(run(1, "site salvage --dir " + dir)).contains("is not a node's data directory");
        assertThat(run(2, salvage(1) + " --topic typo")).contains("no topic named typo");
        assertThat(run(4, salvage(1) + " --topic held --commit 1-0-h99")).contains("names no listed transaction");
    }

    private void previews() {
        assertThat(run(0, salvage(3, 2, 1)))
                .contains("Found 457 messages and 4 timers", "Topics to create: new", "Skipped deleted")
                .containsPattern(open + " +held +open +payments")
                .containsPattern("held +conflict")
                .doesNotContain("may have more");
        assertThat(admin.listTopics()).containsExactlyInAnyOrder("orders", "timed", "held", "uncopied", "keyed");
        assertThat(bodies("held")).isEmpty();
    }

    /** A message is listed between its send and the journal's record of that. */
    private void resumesAfterTheDedupeWindow() throws Exception {
        OutputStream dying = new OutputStream() {
            @Override
            public void write(int b) {
                throw new InternalError("killed");
            }
        };
        String[] command = (salvage(3) + " --confirm --list --topic orders -b 127.0.0.1:"
                        + cluster.node(4).clientPort())
                .split(" ");
        assertThatThrownBy(() -> RaftMqCli.run(dying, dying, command)).hasMessage("killed");
        assertThat(bodies("orders")).hasSizeBetween(2, BULK.size());
        Thread.sleep(2_500);
        assertThat(run(0, salvage(3) + " --confirm")).contains("Nodes [1, 2] may have more");
    }

    private void completesFromTheOtherDirectories() throws Exception {
        run(0, "topic alter held --permission READ_ONLY");
        assertThat(run(4, salvage(1, 2) + " --confirm"))
                .contains("INCOMPLETE: topic held partition 0", "Created topics: new");
        run(0, "topic alter held --permission READ_WRITE");
        run(0, salvage(1, 2) + " --confirm --commit " + open);

        assertThat(bodies("orders"))
                .containsExactlyElementsOf(Stream.of(List.of("copied"), BULK, List.of("key", "key again"))
                        .flatMap(List::stream)
                        .toList());
        assertThat(admin.timers(new TopicPartition("orders", 0), null, 10)
                        .get(0)
                        .deliverAt())
                .isBetween(due, Instant.now().plus(Duration.ofHours(1)));
        assertThat(bodies("held")).containsExactly("copied", "committed", "open");
        assertThat(bodies("uncopied")).containsExactly("in the backup", "after the backup");
        Nodes.await(
                "the overdue timers fire", () -> admin.timers(TIMED, null, 10).size() == 1);
        assertThat(bodies("timed")).containsExactly("copied", "fired");
        assertThat(admin.timers(new TopicPartition("keyed", 0), null, 10))
                .as("the newest timer of each key")
                .extracting(timer -> timer.deliverAt())
                .containsExactly(due.plusSeconds(1), due.plusSeconds(3));
        assertThat(admin.timers(TIMED, null, 10).get(0).deliverAt()).isEqualTo(due);
        assertThat(admin.describeTopic("new").orElseThrow().settings().retention())
                .isEqualTo(Duration.ofDays(9));
        MessageView first = admin.message(new TopicPartition("new", 1), 0).orElseThrow();
        assertThat(List.of(first.tag(), first.keys().get(0), first.properties().get("shop")))
                .containsExactly("paid", "17", "x");
    }

    private void repeatsNothingThatHasGoneSince() throws Exception {
        admin.cancelTimer(admin.timers(TIMED, null, 10).get(0).messageId());
        run(0, "topic empty orders --yes");
        Thread.sleep(2_500);
        assertThat(run(0, salvage(1, 2, 3) + " --confirm --json"))
                .contains("\"state\":\"done\",\"messages\":0,\"timers\":0");
        assertThat(bodies("orders")).isEmpty();
    }

    private Message keyedTimer(String key, int seconds) {
        return message("keyed", key)
                .timerKey(key)
                .deliverAt(due.plusSeconds(seconds))
                .build();
    }

    private static Transaction begin(TransactionProducer transactions, String body) {
        return transactions.begin(List.of(message("held", body).build()));
    }

    private static Message.Builder message(String topic, String body) {
        return Message.builder(topic).body(body);
    }

    private List<String> bodies(String topic) {
        try (Stream<MessageView> messages = admin.find(MessageQuery.byTime(topic, null, null))) {
            return messages.map(MessageView::bodyAsString).toList();
        }
    }

    private String salvage(int... nodes) {
        return IntStream.of(nodes)
                .mapToObj(node -> " --dir " + cluster.directory(node))
                .collect(Collectors.joining("", "site salvage", ""));
    }

    private String run(int status, String command) {
        return Orders.command(cluster.node(4), status, command);
    }
}
