package io.raftmq.broker;

import static io.raftmq.broker.fixture.StoredEntry.inMetadata;
import static io.raftmq.broker.fixture.StoredEntry.inPartition;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RecoverRun;
import io.raftmq.broker.fixture.StoredEntry;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.tool.recovery.Consent;
import io.raftmq.broker.tool.recovery.Coordinator;
import io.raftmq.broker.tool.recovery.Survivor;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.GroupDescription;
import io.raftmq.client.MessageView;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.store.GroupId;
import io.raftmq.store.commitlog.api.LogRecord;
import io.raftmq.store.raft.StoredReplica;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The survivors of a lost majority have corrupt logs. */
@Tag("cluster")
final class RecoverCorruptionTest {
    private static final Map<String, String> SETTINGS =
            Map.of("shutdown.transfer", "0s", "retention.check", "1h", "log.spare.bytes", "0");

    private static final TopicPartition PULLED = new TopicPartition("pulled", 0);

    @TempDir
    Path dir;

    @Test
    void theOnlySurvivorLosesJustTheCorruptEntriesAndIsReplicatedAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, SETTINGS)) {
            List<String> topics = List.of("payload", "header", "sector");
            long half = cluster.createTopic("half", 2);
            try (Orders orders = Orders.at(cluster.node(1))) {
                topics.forEach(topic -> orders.create(topic, 5));
            }
            Nodes.await(
                    "node 1 has all replicas",
                    () -> cluster.node(1).view().partitions().all().size() == 5);
            stopCaughtUp(cluster, 1, 2, 3);
            Path data = cluster.directory(1);
            inMetadata(data, "payload").losePayload();
            inPartition(data, "payload#2.").losePayload();
            inPartition(data, "header#2.").loseHeader();
            inPartition(data, "sector#4.").loseEndOfWrite();
            RecoverRun.makeUnusable(cluster, new GroupId(half, 1));

            assertThat(RecoverRun.on(cluster, 1, "--lost-nodes", "2,3", "--confirm")
                            .output())
                    .containsPattern("payload +0 +uncertain .*LOST: 1 corrupt entry, offsets 2\\b")
                    .containsPattern("header +0 +uncertain .*LOST: 1 corrupt entry, offsets 2\\b")
                    .containsPattern("sector +0 +uncertain .*LOST: 1 corrupt entry, offsets 4\\b")
                    .containsPattern("half +1 +offline")
                    .contains("The recovery is complete");
            assertThat(RecoverRun.on(cluster, 1, "--report", "--json").output())
                    .contains("\"lostOffsets\":[{\"first\":2,\"last\":2}]");

            cluster.start(1);
            Files.move(cluster.directory(2), dir.resolve("lost2"));
            Files.move(cluster.directory(3), dir.resolve("lost3"));
            cluster.startTogether(2, 3);
            Nodes.await(
                    "three replicas",
                    () -> cluster.node(1).api().image().partitions().values().stream()
                            .allMatch(partition -> partition.replicas().size() == 3 || partition.isOffline()));
            assertThat(cluster.node(2).view().store().localGroups()).doesNotContain(new GroupId(half, 1));
            assertThat(Orders.command(cluster.node(1), 1, "partition move half 1 --to 2"))
                    .contains("is offline");
            assertThat(Orders.command(cluster.node(1), 5, "doctor")).contains("left offline");
            assertThat(Orders.command(cluster.node(1), 0, "cluster partitions")).contains("half");
            try (Orders orders = Orders.at(cluster.node(2))) {
                orders.send("half", 0, 4);
                assertThat(orders.receive("half", 4)).containsExactly(0, 1, 2, 3);
                orders.client().admin().deleteTopic("half");
                topics.forEach(topic -> orders.client().admin().transferLeader(new TopicPartition(topic, 0), 2));
                orders.send("sector", 5, 6);
                assertThat(orders.pull("payload", 4)).containsExactly(0, 1, 3, 4);
                assertThat(orders.receive("header", 4)).containsExactlyInAnyOrder(0, 1, 3, 4);
                assertThat(orders.pull("sector", 5)).containsExactly(0, 1, 2, 3, 5);

                Orders.command(cluster.node(1), 0, "backup create " + dir.resolve("backup"));
                Orders.command(
                        cluster.node(1), 0, "restore " + dir.resolve("backup") + " --topic payload --as copy --yes");
                assertThat(orders.pull("copy", 4)).containsExactly(0, 1, 3, 4);
            }
        }
    }

    @Test
    void survivorsRepairEachOtherAndOneThatCannotReplayALostEntryIsCopiedAgain() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 2, SETTINGS)) {
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.create("shared", 5);
                orders.create("both", 5);
            }
            stopWithNodeTwoBehind(cluster, orders -> {});
            inPartition(cluster.directory(1), "shared#2.").loseHeader();
            inPartition(cluster.directory(1), "shared#1.").loseEndOfWrite();
            inPartition(cluster.directory(2), "shared#3.").losePayload();
            for (int node = 1; node <= 2; node++) {
                inMetadata(cluster.directory(node), "both").losePayload();
                inPartition(cluster.directory(node), "both#2.").losePayload();
            }
            forgetState(cluster, 2);

            CompletableFuture<RecoverRun> waiting = RecoverRun.waitOn(cluster, 2);
            assertThat(RecoverRun.on(cluster, 1, "--confirm").output())
                    .doesNotContainPattern("shared .*LOST")
                    .containsPattern("both .*offsets 2; copied again to nodes \\[2]")
                    .contains("repaired from other survivors", "The recovery is complete");
            assertThat(waiting.join().status()).isZero();

            cluster.startTogether(1, 2);
            try (Orders orders = Orders.at(cluster.node(2))) {
                orders.send("both", 5, 6);
                assertThat(orders.pull("shared", 4)).containsExactly(0, 1, 2, 3, 4);
                assertThat(orders.pull("both", 5)).containsExactly(0, 1, 3, 4, 5);
            }
        }
    }

    @Test
    void aSurvivorThatAppliedALostEntryContinuesAndCopiesThatAnOlderReleaseSetAsideReturn() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 2, SETTINGS)) {
            GroupId aside = new GroupId(cluster.createTopic("aside", 1), 0);
            GroupId forked = new GroupId(cluster.createTopic("forked", 1), 0);
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.create("named", 3);
                orders.send("aside", 0, 3);
                orders.send("forked", 0, 3);
                orders.create("torn", 3);
            }
            stopWithNodeTwoBehind(
                    cluster, orders -> List.of("named", "forked", "torn").forEach(topic -> orders.send(topic, 3, 5)));
            appendUncommitted(cluster, 2, forked);
            inPartition(cluster.directory(1), "torn#3.").losePayload();
            forgetState(cluster, 1);
            for (int node = 1; node <= 2; node++) {
                inMetadata(cluster.directory(node), "named").losePayload();
                inPartition(cluster.directory(node), "named#1.").losePayload();
                inPartition(cluster.directory(node), "aside#1.").losePayload();
                inPartition(cluster.directory(node), "forked#1.").loseHeader();
                inPartition(cluster.directory(node), "torn#1.").losePayload();
                setAsideAsRelease020(cluster.directory(node), aside);
            }

            CompletableFuture<RecoverRun> waiting = RecoverRun.waitOn(cluster, 2);
            assertThat(RecoverRun.on(cluster, 1, "--confirm").output())
                    .containsPattern("named +0 +\\w+ +2 ")
                    .containsPattern("forked +0 +\\w+ +2 ")
                    .containsPattern("torn +0 +uncertain +2 .*LOST: 2 corrupt entries")
                    .containsPattern("aside +0 +uncertain")
                    .contains("The recovery is complete");
            assertThat(waiting.join().status()).isZero();

            cluster.startTogether(1, 2);
            try (Orders orders = Orders.at(cluster.node(1))) {
                assertThat(orders.pull("named", 4)).containsExactly(0, 2, 3, 4);
                assertThat(orders.pull("forked", 4)).containsExactly(0, 2, 3, 4);
                assertThat(orders.receive("torn", 3)).containsExactlyInAnyOrder(0, 2, 4);
                orders.send("aside", 3, 4);
                assertThat(orders.pull("aside", 3)).containsExactly(0, 2, 3);
            }
        }
    }

    @Test
    void entriesThatWereNotYetAppliedCostOnlyThemselves() throws Exception {
        Map<String, String> older = new HashMap<>(SETTINGS);
        older.put("feature.level", "3");
        try (TestCluster cluster = new TestCluster(dir, 1, older)) {
            long uid = cluster.createTopic("nameless", 1);
            try (Orders orders = Orders.at(cluster.node(1))) {
                orders.send("nameless", 0, 2);
                orders.create("flipped", 6);
                orders.create("begun", 0);
                try (SimpleConsumer consumer = fromLatest(orders)) {
                    assertThat(poll(consumer)).isEmpty();
                }
                orders.send("begun", 0, 3);
                orders.create("kept", 3);
                try (SimpleConsumer consumer = orders.consumer("forgotten", "kept")) {
                    List<MessageView> leased = Orders.lease(consumer, 2);
                    consumer.ack(leased.get(0));
                    consumer.reject(leased.get(1), "no");
                }
                consumeExclusively(orders);
                orders.create("pulled", 3);
                try (PullConsumer consumer = puller(orders)) {
                    consumer.commit(Map.of(PULLED, 1L));
                    consumer.commit(Map.of(PULLED, 2L));
                }
            }
            assertThat(Orders.command(cluster.node(1), 1, "node scrub --accept-loss"))
                    .contains("needs feature level 4");
            cluster.stop(1);
            forgetState(cluster, 1);
            Path data = cluster.directory(1);
            inMetadata(data, "nameless").losePayload();
            inMetadata(data, "flipped").flipBit();
            inPartition(data, "flipped#3.").loseHeader();
            inPartition(data, "flipped#2.").loseEndOfWrite();
            inPartition(data, "latecomer").losePayload(); // where the group began in the partition
            inMetadata(data, "forgotten").losePayload();
            StoredEntry.loseAllInMetadata(data, "soloist");
            inPartition(data, "puller").losePayload();
            assertRefusedWithoutRoom(cluster);

            assertThat(RecoverRun.on(cluster, 1, "--confirm").output())
                    .containsPattern("flipped +0 +uncertain .*LOST: .* not yet applied")
                    .contains("raises the feature level to 4", "The recovery is complete");

            cluster.restartWith(1, Map.of("feature.level", "0"));
            assertThat(Orders.command(cluster.node(1), 0, "config get defaults"))
                    .contains("0.2.0");
            try (Orders orders = Orders.at(cluster.node(1))) {
                try (SimpleConsumer consumer = orders.consumer("forgotten", "kept");
                        PullConsumer puller = puller(orders)) {
                    assertThat(List.of(
                                    Orders.lease(consumer, 1).get(0).offset(),
                                    puller.committed(PULLED).orElse(-1)))
                            .as("where the groups whose first entries are lost continue")
                            .containsExactly(2L, 0L);
                    assertThat(orders.client()
                                    .admin()
                                    .deadLetters("forgotten", DeadLetterFilter.all(), null, 10)
                                    .letters())
                            .hasSize(1);
                }
                orders.send("kept", 3, 4);
                long version =
                        cluster.node(1).api().image().groups().get("soloist").version();
                consumeExclusively(orders);
                assertThat(orders.client().admin().describeGroup("soloist").orElseThrow())
                        .as("it continues without a takeover, which waits for a session and needs level 4")
                        .extracting(GroupDescription::mode, GroupDescription::subscriptionVersion)
                        .containsExactly(GroupDescription.Mode.EXCLUSIVE, version);
                assertThat(orders.pull("recovered-" + uid, 1)).containsExactly(0, 1);
                assertThat(orders.pull("flipped", 5)).containsExactly(0, 1, 4, 5);
                assertThat(orders.receive("flipped", 4)).contains(0, 1, 4).doesNotContain(2);
                try (SimpleConsumer consumer = fromLatest(orders)) {
                    List<MessageView> first = poll(consumer);
                    orders.send("begun", 3, 4);
                    assertThat((first.isEmpty() ? Orders.lease(consumer, 1) : first)
                                    .get(0)
                                    .offset())
                            .isZero();
                }
            }
        }
    }

    private static void consumeExclusively(Orders orders) throws Exception {
        try (PushConsumer consumer = orders.client()
                .pushConsumer(
                        PushConsumerOptions.builder("soloist")
                                .mode(PushMode.EXCLUSIVE)
                                .subscribe("kept")
                                .startFrom(StartFrom.earliest())
                                .build(),
                        message -> ConsumeResult.SUCCESS)) {
            consumer.start();
            Nodes.await(
                    "the commit",
                    () -> orders.client()
                                    .admin()
                                    .groupProgress("soloist", "kept")
                                    .get(0)
                                    .lag()
                            == 0);
        }
    }

    private static PullConsumer puller(Orders orders) {
        PullConsumer consumer = orders.client()
                .pullConsumer(PullConsumerOptions.builder().group("puller").build());
        consumer.assign(List.of(PULLED));
        return consumer;
    }

    private static SimpleConsumer fromLatest(Orders orders) {
        return orders.client()
                .simpleConsumer(SimpleConsumerOptions.builder("latecomer")
                        .subscribe("begun")
                        .startFrom(StartFrom.latest())
                        .build());
    }

    private static List<MessageView> poll(SimpleConsumer consumer) {
        return consumer.receive(1, Duration.ofHours(1), Duration.ofSeconds(1));
    }

    private static void assertRefusedWithoutRoom(TestCluster cluster) throws Exception {
        try (StoppedNode node = new StoppedNode(
                Nodes.config(1, cluster.directory(1), cluster.settings(1)),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                () -> {})) {
            Survivor full = (Survivor) Proxy.newProxyInstance(
                    Survivor.class.getClassLoader(), new Class<?>[] {Survivor.class}, (proxy, method, arguments) -> {
                        if (method.getName().equals("read")) {
                            return method.invoke(node.survivor(), arguments);
                        }
                        assertThat(method.getName()).as("nothing is written").isEqualTo("status");
                        return node.survivor().status().toBuilder()
                                .setRoomBytes(4_096)
                                .build();
                    });
            Coordinator coordinator = new Coordinator(full, Map.of(), new TreeSet<>(), node);
            assertThatThrownBy(() -> coordinator.carryOut(coordinator.propose(), new Consent(false, false)))
                    .hasMessageContaining("bytes on node 1, whose log has room for 4096");
        }
    }

    private static void stopCaughtUp(TestCluster cluster, int... nodes) throws Exception {
        for (int node : nodes) {
            for (GroupId id : cluster.node(node).view().store().localGroups()) {
                Nodes.await(
                        "caught up",
                        () -> cluster.node(node)
                                .view()
                                .store()
                                .group(id)
                                .map(group -> group.catchUp()
                                        .handle((done, failure) -> failure == null)
                                        .join())
                                .orElse(false));
            }
        }
        IntStream.of(nodes).forEach(cluster::stop);
    }

    /** The longest log continues, and a leader may append until it stops. So node 2 gets its directory of an earlier term. */
    private void stopWithNodeTwoBehind(TestCluster cluster, Consumer<Orders> missed) throws Exception {
        stopCaughtUp(cluster, 1, 2);
        Path data = cluster.directory(2);
        Path earlier = dir.resolve("earlier");
        try (var files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, earlier.resolve(data.relativize(file)));
            }
        }
        cluster.startTogether(1, 2);
        try (Orders orders = Orders.at(cluster.node(1))) {
            missed.accept(orders);
        }
        stopCaughtUp(cluster, 1, 2);
        Files.move(data, dir.resolve("later"));
        Files.move(earlier, data);
    }

    /** As a leader that was cut off does. */
    private static void appendUncommitted(TestCluster cluster, int node, GroupId id) {
        RecoverRun.change(cluster, node, store -> {
            StoredReplica log = store.replica(id);
            store.gaps()
                    .fill(
                            id,
                            LongStream.rangeClosed(1, 50)
                                    .mapToObj(i -> new LogRecord(
                                            LogRecord.Kind.NO_OP,
                                            log.lastIndex() + i,
                                            log.lastTerm(),
                                            ByteBuffer.allocate(0)))
                                    .toList());
        });
    }

    /** As after a crash before the state's first flush. */
    private void forgetState(TestCluster cluster, int node) throws IOException {
        Files.move(cluster.directory(node).resolve("store/state"), dir.resolve("state" + node));
    }

    private static void setAsideAsRelease020(Path data, GroupId id) {
        try (StateStore state = StateStore.open(
                new StateOptions(data.resolve("store/state"), 4 << 20, 4 << 20),
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                () -> {})) {
            state.writeLocal(id, changes -> changes.put((byte) 5, 0, new byte[] {1}));
            state.flush();
        }
    }
}
