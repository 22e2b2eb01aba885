package io.raftmq.broker.system.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.StartException;
import io.raftmq.broker.config.BrokerConfig;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.client.Message;
import io.raftmq.client.MessageView;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.SimpleConsumerOptions;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TransactionDecision;
import io.raftmq.client.TransactionProducer;
import io.raftmq.client.TransactionProducerOptions;
import io.raftmq.client.wire.proto.PartitionInfo;
import io.raftmq.store.FaultHandler;
import io.raftmq.store.GroupId;
import io.raftmq.store.GroupState;
import io.raftmq.store.state.StateImport;
import io.raftmq.store.state.StateOptions;
import io.raftmq.store.state.StateStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The state check on whole nodes: healthy replicas match, and one whose state was changed is found and rebuilt. */
@Tag("cluster")
class DivergedStateTest {
    private static final String CHECKS = "raftmq_state_checks_total";
    private static final String MISMATCHES = "raftmq_state_mismatches_total";
    private static final String TOPIC = "t";
    private static final Map<String, String> UNCHECKED =
            Map.of("state.check.interval", "0", "partition.rebuild-after", "1s");

    /** The key of the queue entry at offset 0. */
    private static final byte[] FIRST_QUEUE_ENTRY = {2, 0, 0, 0, 0, 0, 0, 0, 0};

    @TempDir
    Path dir;

    @Test
    void healthyReplicasMatchWithEveryKindOfMessageAndAcrossARestart() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, Map.of("state.check.interval", "100ms"));
                RaftMqClient client =
                        RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
                Producer producer = client.producer(ProducerOptions.defaults())) {
            long uid = cluster.createTopic(TOPIC, 1);
            cluster.awaitPreferredLeader(uid);
            try (TransactionProducer transactions = client.transactionProducer(
                            TransactionProducerOptions.builder("shop")
                                    .topic(TOPIC)
                                    .build(),
                            question -> TransactionDecision.UNKNOWN);
                    SimpleConsumer consumer = client.simpleConsumer(SimpleConsumerOptions.builder("billing")
                            .subscribe(TOPIC)
                            .startFrom(StartFrom.earliest())
                            .build())) {
                AtomicInteger round = new AtomicInteger();
                Runnable traffic = () -> {
                    send(producer, transactions, round.incrementAndGet());
                    consume(consumer);
                };
                awaitChecks(cluster, traffic);
                int leader = cluster.leaderOf(uid);
                int follower = leader == 2 ? 3 : 2;
                cluster.stop(follower);
                traffic.run();
                cluster.start(follower);
                awaitChecks(cluster, traffic);
            }
            assertThat(cluster.metric(MISMATCHES)).isZero();
            assertThat(cluster.metric("raftmq_partitions_quarantined")).isZero();
        }
    }

    @Test
    void aFollowerAndThenTheLeaderAreFoundAndRebuilt() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, UNCHECKED)) {
            long uid = cluster.createTopic(TOPIC, 1);
            for (int i = 0; i < 5; i++) {
                cluster.produce(uid, i);
            }
            List<Integer> replicas = cluster.partition(uid).getReplicasList();
            GroupId group = new GroupId(uid, 0);
            cluster.awaitPreferredLeader(uid);
            int leader = replicas.get(0);

            int follower = replicas.get(1);
            dropFirstQueueEntry(cluster, follower, group);
            checkUntilRebuilt(cluster, leader, follower, group);

            leader = cluster.partition(uid).getReplicas(0);
            dropFirstQueueEntry(cluster, leader, group);
            BrokerNode leading = cluster.node(leader);
            Nodes.await(
                    "it leads again",
                    () -> leading.view().store().group(group).orElseThrow().isLeader());
            checkUntilRebuilt(cluster, leader, leader, group);

            cluster.produce(uid, 5);
            assertThat(cluster.fetchAll(uid)).containsExactlyElementsOf(TestCluster.bodies(6));
        }
    }

    @Test
    void aNodeWhoseMetadataDiffersStopsAndStaysOut() throws Exception {
        try (TestCluster cluster = new TestCluster(dir, 3, UNCHECKED)) {
            long uid = cluster.createTopic(TOPIC, 1);
            BrokerConfig config = cluster.node(3).view().config();
            cluster.stop(3);
            toggleKey(cluster.directory(3), GroupId.METADATA, new byte[] {99});

            CompletableFuture<String> found = new CompletableFuture<>();
            try (BrokerNode node = new BrokerNode(config, (what, cause) -> found.complete(what + cause), why -> {})) {
                node.start();
                for (BrokerNode each : List.of(cluster.node(1), cluster.node(2), node)) {
                    each.view().store().stateChecks().start(Duration.ofMillis(200));
                }
                assertThat(found.get(1, TimeUnit.MINUTES)).contains("metadata group", "differs from the majority");
            }
            cluster.produce(uid, 0);

            List<Throwable> faults = new CopyOnWriteArrayList<>();
            FaultHandler halt = (what, cause) -> {
                faults.add(cause);
                throw new IllegalStateException(what, cause);
            };
            try (BrokerNode node = new BrokerNode(config, halt, why -> {})) {
                assertThatThrownBy(node::start).isInstanceOf(StartException.class);
                assertThat(faults).singleElement().asString().contains("differs from the majority");
            }
        }
    }

    private static void checkUntilRebuilt(TestCluster cluster, int leader, int odd, GroupId group) throws Exception {
        BrokerNode node = cluster.node(odd);
        assertThat(firstQueueEntryIsThere(node, group)).isFalse();
        cluster.node(leader).view().store().stateChecks().start(Duration.ofMillis(200));
        Nodes.await("found", () -> node.view().store().stateChecks().counters().mismatches() > 0);
        assertThat(cluster.metric(MISMATCHES)).isPositive();
        Nodes.await("rebuilt", () -> {
            PartitionInfo partition = cluster.partition(group.topicUid());
            return firstQueueEntryIsThere(node, group)
                    && partition.getTargetReplicasCount() == 0
                    && Set.copyOf(partition.getReplicasList()).equals(Set.of(1, 2, 3));
        });
        assertThat(cluster.metric("raftmq_partitions_quarantined")).isZero();
    }

    private static boolean firstQueueEntryIsThere(BrokerNode node, GroupId group) {
        return node.view()
                .store()
                .group(group)
                .map(replica -> replica.state().get(FIRST_QUEUE_ENTRY))
                .isPresent();
    }

    /** Restarts the node with a state that lacks one key, and is otherwise unchanged. */
    private static void dropFirstQueueEntry(TestCluster cluster, int node, GroupId group) throws Exception {
        Nodes.await("applied", () -> firstQueueEntryIsThere(cluster.node(node), group));
        cluster.stop(node);
        toggleKey(cluster.directory(node), group, FIRST_QUEUE_ENTRY);
        cluster.start(node);
    }

    /** Removes the key from the state of a stopped node, or adds it if it is not there. The applied index stays. */
    private static void toggleKey(Path dataDir, GroupId group, byte[] toggled) {
        try (StateStore store = StateStore.open(
                        new StateOptions(dataDir.resolve("store/state"), 4 << 20, 4 << 20),
                        (what, cause) -> {
                            throw new AssertionError(what, cause);
                        },
                        () -> {});
                StateImport copy = store.beginImport(group)) {
            GroupState state = store.group(group);
            state.scan(new byte[0], new byte[] {(byte) 0xff}, (key, value) -> {
                if (!Arrays.equals(key, toggled)) {
                    copy.put(key, value);
                }
                return true;
            });
            if (state.get(toggled) == null) {
                copy.put(toggled, new byte[0]);
            }
            copy.commit(state.appliedIndex(), state.appliedTerm(), local -> {});
        }
    }

    /** There are two groups of three replicas, so this is about ten checks of each. */
    private static void awaitChecks(TestCluster cluster, Runnable traffic) throws Exception {
        double wanted = cluster.metric(CHECKS) + 60;
        Nodes.await("checks under traffic", () -> {
            traffic.run();
            return cluster.metric(CHECKS) >= wanted;
        });
    }

    private static void send(Producer producer, TransactionProducer transactions, int round) {
        for (Message.Builder kind : List.of(
                message().tag("tag").key("key" + round),
                message().messageGroup("group" + round % 3),
                message().priority(1 + round % 9),
                message().timeToLive(Duration.ofMillis(1)),
                message().dedupeKey("once" + round / 2),
                message().delay(Duration.ofMillis(50)),
                message().delay(Duration.ofDays(30)))) {
            producer.sendOneWay(kind.build());
        }
        producer.flush();
        transactions.begin(List.of(message().build())).commit();
        transactions.begin(List.of(message().build())).rollback();
        transactions.begin(List.of(message().build()));
    }

    private static void consume(SimpleConsumer consumer) {
        for (MessageView message : consumer.receive(16, Duration.ofMinutes(5), Duration.ZERO)) {
            if (message.messageGroup() != null || message.offset() % 4 == 0) {
                consumer.ack(message);
            } else if (message.offset() % 4 == 1) {
                consumer.retry(message, Duration.ofMinutes(1));
            } else if (message.offset() % 4 == 2) {
                consumer.reject(message, "bad");
            }
        }
    }

    private static Message.Builder message() {
        return Message.builder(TOPIC).body("body");
    }
}
