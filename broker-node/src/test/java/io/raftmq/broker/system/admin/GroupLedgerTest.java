package io.raftmq.broker.system.admin;

import static io.raftmq.broker.NodeInternals.apiOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.raftmq.broker.BrokerNode;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.replica.runtime.Audience;
import io.raftmq.broker.replica.runtime.EarlyTrim;
import io.raftmq.client.ConsumeResult;
import io.raftmq.client.Filter;
import io.raftmq.client.GroupLedger;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.PullConsumer;
import io.raftmq.client.PullConsumerOptions;
import io.raftmq.client.PushConsumer;
import io.raftmq.client.PushConsumerOptions;
import io.raftmq.client.PushMode;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.StartFrom;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.cli.RaftMqCli;
import io.raftmq.store.GroupId;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Ledgers through the client and the command line, on three nodes. */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GroupLedgerTest {
    private static final Duration LONG = Duration.ofMinutes(1);
    private static TestCluster cluster;
    private static RaftMqClient client;
    private static long orders;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(dir, 3, Map.of());
        orders = cluster.createTopic("orders", 1);
        cluster.awaitPreferredLeader(orders);
        client = RaftMqClient.connect("127.0.0.1:" + cluster.node(1).clientPort());
        send("other", "ok", "bad", "other", "ok", "ok");
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    @Order(1)
    void groupsOfEachModeAccountForEveryOffset() throws Exception {
        consume(options("billing").subscribe("orders", Filter.tags("ok", "bad")), "billing", ConsumeResult.DEAD_LETTER);
        assertThat(parts("billing")).isEqualTo("{ACKNOWLEDGED=3, FILTERED=2, DEAD_LETTERED=1}");
        consume(options("undertaker").subscribe("%DLQ%billing"), "undertaker", ConsumeResult.SUCCESS);
        assertThat(ledger("undertaker").topics()).containsExactly("%DLQ%billing/orders");
        assertThat(parts("undertaker")).isEqualTo("{ACKNOWLEDGED=1}");

        long term = cluster.partition(orders).getLeaderTerm();
        consume(
                options("bound").mode(PushMode.QUEUE_BOUND).subscribe("orders", Filter.tags("ok", "bad")),
                "bound",
                ConsumeResult.DEAD_LETTER);
        // A new leader would not know what its predecessor has filtered out since the last commit.
        Nodes.await(
                "the filtered messages",
                () -> parts("bound").equals("{COMMITTED=3, FILTERED=2, DEAD_LETTERED=1}")
                        || cluster.partition(orders).getLeaderTerm() > term);

        try (PullConsumer puller = client.pullConsumer(
                PullConsumerOptions.builder().group("archive").build())) {
            puller.assignTopic("orders");
            puller.commit(Map.of(new TopicPartition("orders", 0), 0L));
            puller.commit(Map.of(new TopicPartition("orders", 0), 4L));
        }
        assertThat(parts("archive")).isEqualTo("{COMMITTED=4, WAITING=2}");
        assertThat(ledger("archive").notes()).containsExactly(GroupLedger.Note.COMMITTED_OFFSETS);
        assertThatThrownBy(() -> ledger("nobody")).hasMessageContaining("no consumer group nobody");

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        Nodes.await(
                "the command",
                () -> RaftMqCli.run(
                                out,
                                out,
                                "group",
                                "ledger",
                                "billing",
                                "--bootstrap",
                                "127.0.0.1:" + cluster.node(1).clientPort())
                        == 0);
        assertThat(out.toString(StandardCharsets.UTF_8))
                .containsPattern("filtered out +2\n")
                .containsPattern("total +6\n");
    }

    @Test
    @Order(2)
    void copiesInTheRetryAndDeadLetterTopicsAreCounted() {
        try (Producer producer = client.producer()) {
            client.admin().createTopic("%RETRY%archive", 1, TopicSettings.defaults());
            client.admin().createTopic("%DEAD%archive", 1, TopicSettings.defaults());
            producer.send(Message.builder("%RETRY%archive")
                    .body("again")
                    .delay(Duration.ofHours(1))
                    .build());
            producer.send(Message.builder("%DEAD%archive").body("dead").build());
        }
        assertThat(ledger("archive").topics()).containsExactly("orders", "%DEAD%archive", "%RETRY%archive");
        assertThat(parts("archive")).isEqualTo("{COMMITTED=4, DEAD_LETTERED=1, RETRYING=1, WAITING=2}");
    }

    @Test
    @Order(3)
    void aLossToAFullDiskOutlivesItsLeaderAndAnUnavailablePartitionIsNamed() throws Exception {
        client.admin().createTopic("single", 3, TopicSettings.defaults().withReplicationFactor(1));
        send("ok", "ok", "ok");
        Nodes.await("the early deletion", () -> {
            BrokerNode node = cluster.node(cluster.leaderOf(orders));
            Audience audience = Audience.byTopic(apiOf(node).image()).get(orders);
            node.view().partitions().get(new GroupId(orders, 0)).trimEarly(new EarlyTrim(audience, 0, Long.MAX_VALUE));
            return ledger("billing").counts().of(GroupLedger.Part.DELETED_FOR_SPACE) == 2;
        });
        int leader = cluster.leaderOf(orders);
        List<String> stranded = cluster.metadata().getTopicsList().stream()
                .filter(topic -> topic.getName().equals("single"))
                .flatMap(topic -> topic.getPartitionsList().stream())
                .filter(partition -> partition.getReplicasList().contains(leader))
                .map(partition -> "single/" + partition.getPartition())
                .toList();
        assertThat(stranded).isNotEmpty();
        cluster.stop(leader);

        assertThat(parts("billing"))
                .isEqualTo("{ACKNOWLEDGED=3, FILTERED=2, DELETED_FOR_SPACE=2, DEAD_LETTERED=1, WAITING=1}");
        assertThat(client.admin()
                        .groupLedger("billing", List.of("single"), Duration.ofMillis(200))
                        .unavailable())
                .extracting(each -> each.topic() + "/" + each.partition())
                .containsAll(stranded);

        cluster.start(leader);
        Nodes.await(
                "doctor's finding", () -> client.admin().diagnose().toString().contains("billing lost 2 of orders"));
    }

    private static void send(String... tags) {
        try (Producer producer = client.producer()) {
            Stream.of(tags)
                    .forEach(tag -> producer.send(
                            Message.builder("orders").tag(tag).body(tag).build()));
        }
    }

    private static PushConsumerOptions.Builder options(String group) {
        return PushConsumerOptions.builder(group).startFrom(StartFrom.earliest());
    }

    private static void consume(PushConsumerOptions.Builder options, String group, ConsumeResult ofBad)
            throws Exception {
        try (PushConsumer consumer = client.pushConsumer(
                options.build(), message -> message.bodyAsString().equals("bad") ? ofBad : ConsumeResult.SUCCESS)) {
            consumer.start();
            Nodes.await(
                    "group " + group + " has finished",
                    () -> !parts(group).matches(".*(WAITING|IN_FLIGHT|RETRYING).*"));
        }
    }

    private static GroupLedger ledger(String group) {
        GroupLedger ledger = client.admin().groupLedger(group, List.of(), LONG);
        assertThat(ledger.isBalanced() && ledger.isComplete()).as("%s", ledger).isTrue();
        return ledger;
    }

    private static String parts(String group) {
        return ledger(group).counts().parts().toString();
    }
}
