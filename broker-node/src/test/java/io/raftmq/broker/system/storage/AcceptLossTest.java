package io.raftmq.broker.system.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.LogDamage;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.Orders;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.fixture.RemotingRequests;
import io.raftmq.broker.fixture.TestCluster;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.client.DeadLetterFilter;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.SimpleConsumer;
import io.raftmq.client.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The operator gives up corrupt entries of a running node, in a sealed segment and in the open one. */
@Tag("cluster")
final class AcceptLossTest {
    private static TestCluster cluster;
    private static Orders orders;
    private static long uid;

    @BeforeAll
    static void giveUp(@TempDir Path dir) throws Exception {
        cluster = new TestCluster(
                dir,
                1,
                Map.of(
                        "grpc.port",
                        "0",
                        "retention.check",
                        "1h",
                        "rocketmq.namesrv.port",
                        "0",
                        "rocketmq.broker.port",
                        "0",
                        "rocketmq.drain-time",
                        "0s",
                        "shutdown.transfer",
                        "0s"));
        uid = cluster.createTopic("orders", 1);
        try (Orders before = Orders.at(cluster.node(1));
                Producer producer = before.client().producer()) {
            before.send("orders", 0, 5);
            try (SimpleConsumer consumer = before.consumer("picky", "orders")) {
                Orders.lease(consumer, 5).forEach(message -> consumer.reject(message, "no"));
            }
            try (SimpleConsumer consumer = before.consumer("grpc", "orders")) {
                consumer.ack(Orders.lease(consumer, 1).get(0));
            }
            before.create("keyed", 0);
            keyed().forEach(producer::send);
            before.create("filler", 0);
            byte[] noise = new byte[3 << 20];
            new Random(1).nextBytes(noise);
            for (int i = 0; i < 6; i++) {
                producer.send(Message.of("filler", noise));
            }
            before.create("fifo", 0);
            for (int i = 0; i < 3; i++) {
                producer.send(Message.builder("fifo")
                        .messageGroup("one")
                        .body(Orders.body("fifo", i))
                        .build());
            }
        }
        cluster.stop(1);
        for (String text : List.of("orders#1.", "orders#3.", "fifo#1.", "keyed#1.", "keyed#2.")) {
            LogDamage.flipAByteOf(text, cluster.directory(1).resolve("store/log"));
        }
        cluster.start(1);
        assertThat(Orders.command(cluster.node(1), 1, "node scrub --rate 1GiB"))
                .contains("NOT REPAIRED")
                .doesNotContain("GIVEN UP");
        assertThat(Orders.command(cluster.node(1), 0, "node scrub --rate 1GiB --accept-loss")
                        .lines())
                .filteredOn(line -> line.contains("GIVEN UP"))
                .hasSize(5);
        orders = Orders.at(cluster.node(1));
    }

    @AfterAll
    static void stop() {
        orders.close();
        cluster.close();
    }

    @Test
    void nativeConsumersGetTheOtherMessagesAndTheLossIsCounted() throws Exception {
        assertThat(orders.pull("orders", 4)).containsExactly(0, 2, 4);
        assertThat(orders.receive("fifo", 2)).containsExactly(0, 2);
        assertThat(cluster.node(1).view().counters().skipped().of("of-fifo")).isOne();
    }

    @ParameterizedTest
    @ValueSource(strings = {"*", "paid"})
    void aRocketMqConsumerGetsTheOtherMessages(String subscription) throws Exception {
        Command pull = new RemotingRequests("orders", "classic" + subscription.length(), "host@one", uid)
                .of(11, "subscription", subscription);
        Map<String, String> fields = new HashMap<>(pull.fields());
        List<Integer> numbers = new ArrayList<>();
        try (RemotingProbe probe =
                new RemotingProbe(cluster.node(1).rocketMqAddress().orElseThrow(), null)) {
            Nodes.await("the last message", () -> {
                Command response = probe.ask(pull.withFields(fields));
                fields.put("queueOffset", response.text("nextBeginOffset"));
                numbers.addAll(Orders.numbersIn(new String(response.body(), UTF_8)));
                return numbers.contains(4);
            });
        }
        assertThat(numbers).containsExactly(0, 2, 4);
    }

    @Test
    void aGrpcConsumerGetsTheOtherMessages() throws Exception {
        List<Integer> numbers = new ArrayList<>();
        try (GrpcProbe probe = new GrpcProbe(cluster.node(1), null)) {
            while (numbers.size() < 2) {
                probe.receive(new GrpcRequests("orders", "grpc").receive())
                        .forEach(message -> numbers.addAll(
                                Orders.numbersIn(message.getBody().toStringUtf8())));
            }
        }
        assertThat(numbers).containsExactlyInAnyOrder(2, 4);
    }

    @Test
    void theOtherDeadLettersAreListed() {
        assertThat(orders.client()
                        .admin()
                        .deadLetters("picky", DeadLetterFilter.all(), null, 100)
                        .letters())
                .hasSize(3);
    }

    @Test
    void aNewReplicaIsFilledAndServes() throws Exception {
        cluster.join(2);
        orders.client().admin().movePartition(new TopicPartition("orders", 0), List.of(2));
        Nodes.await("the move", () -> cluster.partition(uid).getReplicasList().equals(List.of(2)));
        assertThat(orders.receive("orders", 3)).containsExactlyInAnyOrder(0, 2, 4);
    }

    @Test
    void aLostMessageCanBeSentAgainUnderItsDedupeKey() {
        try (Producer producer = orders.client().producer()) {
            assertThat(keyed().stream().map(message -> producer.send(message).duplicate()))
                    .containsExactly(true, false, false);
            assertThat(keyed().stream().map(message -> producer.send(message).duplicate()))
                    .containsOnly(true);
        }
    }

    private static List<Message> keyed() {
        return List.of(
                keyed(0).build(),
                keyed(1).build(),
                keyed(2).delay(Duration.ofHours(1)).build());
    }

    private static Message.Builder keyed(int number) {
        return Message.builder("keyed").dedupeKey("k" + number).body(Orders.body("keyed", number));
    }
}
