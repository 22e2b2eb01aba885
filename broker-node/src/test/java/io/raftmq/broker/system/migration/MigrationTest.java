package io.raftmq.broker.system.migration;

import static io.raftmq.broker.NodeInternals.rocketMqOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.RemotingProbe;
import io.raftmq.broker.gateway.remoting.codec.Command;
import io.raftmq.broker.tool.migrate.FakeRocketMq;
import io.raftmq.broker.tool.migrate.FakeRocketMq.FakeQueue;
import io.raftmq.client.MessageView;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** {@code raftmq migrate} from a simulated RocketMQ, with the runbook's command lines. */
@Tag("cluster")
class MigrationTest extends MigrationFixture {
    @Test
    void theRunbookMovesAGroupAndItsRetries() throws Exception {
        source.queue("orders", "a:0").range(1_000, 1_050).offsets.put("billing", 1_020L);
        source.queue("orders", "a:1").range(0, 5);
        source.queue("orders", "b:0").range(70, 80).offsets.put("billing", 80L);
        FakeQueue retries = source.queue("%RETRY%billing", "b:0").range(3, 5);
        retries.offsets.put("billing", 4L);
        source.queue("%DLQ%billing", "a:0").range(0, 1);
        source.groups.put("billing", List.of("host@1"));

        assertThat(migrate(runbook("plan") + " --json").ok())
                .contains(
                        "{\"topic\":\"orders\",\"queues\":3,\"messages\":65,\"toCopy\":65,\"here\":\"new\"}",
                        "\"consumers\":1")
                .doesNotContain("TBW102", "TOOLS_CONSUMER");
        assertThat(client.admin().listTopics()).isEmpty();
        migrate(runbook("verify")).fails(1, "queue a:0 of topic orders is not mirrored");
        assertThat(migrate(runbook("mirror") + " --until-caught-up").ok()).contains("copied 68 messages", "lag 0");
        assertThat(bodies("orders", 2)).isEqualTo(numbers(70, 80));
        assertThat(bodies("%DEAD%billing", 0)).containsExactly("0");

        migrate(runbook("group")).fails(1, "1 live consumers at the source, such as host@1");
        source.groups.put("billing", List.of());
        source.queue("orders", "b:0").range(70, 83).offsets.put("billing", 82L);
        migrate(runbook("group")).fails(1, "is at offset 80, behind the group's 82");
        assertThat(client.admin().describeGroup("billing")).isEmpty();
        migrate(runbook("verify")).fails(1, "3 messages that are not copied yet");
        migrate("verify --allow-lag").ok();
        migrate(ONCE).ok();
        migrate(runbook("group") + " --key-file " + dir.resolve("key")).ok();
        assertThat(List.of(
                        offset("billing", "orders", 0), offset("billing", "orders", 1), offset("billing", "orders", 2)))
                .containsExactly(20L, 0L, 12L);
        assertThat(offset("billing", "%RETRY%billing", 0)).isEqualTo(1);
        assertThat(client.admin()
                        .describeGroup("billing")
                        .orElseThrow()
                        .settings()
                        .maxAttempts())
                .isEqualTo(5);

        retries.end++; // becomes due after the group has moved
        migrate(ONCE).ok();
        assertThat(bodies("%RETRY%billing", 0)).isEqualTo(numbers(3, 6));
        migrate(runbook("verify")).ok();

        client.admin().resetOffset("billing", new TopicPartition("orders", 0), 30);
        migrate(runbook("group")).fails(1, "already at offset 30", "--allow-repeats");
        migrate("group nobody").fails(1, "no such group");
    }

    @Test
    void aCopyKeepsItsFieldsAndIsNotDelayedOrDeduplicated() throws Exception {
        FakeQueue queue = source.queue("fields", "a:0").range(5, 7);
        String body = "large ".repeat(2_000);
        String properties =
                "TAGS\1paid\2KEYS\1k1 k2\2__SHARDINGKEY\1s\2DELAY\00118\2TRAN_MSG\1true\2color\1grün\2raftmq.dedupe-key\1d\2";
        queue.special.put(5L, FakeRocketMq.stored(5, body, properties + "UNIQ_KEY\1ID5\2", true));
        queue.special.put(6L, FakeRocketMq.stored(6, "plain", properties, false));
        migrate(ONCE).ok();

        List<MessageView> copies = read("fields", 0);
        assertThat(copies).extracting(MessageView::bodyAsString).containsExactly(body, "plain");
        assertThat(copies).extracting(MessageView::uniqueId).containsExactly("ID5", "7F000001000000010000000000000ABC");
        MessageView copy = copies.get(0);
        assertThat(List.of(copy.tag(), copy.keys(), copy.messageGroup(), copy.flag()))
                .containsExactly("paid", List.of("k1", "k2"), "s", 7);
        assertThat(copy.properties()).containsEntry("color", "grün").containsEntry("raftmq.source", "a:0:5");
        try (RemotingProbe probe = gateway.probe("admin")) {
            Map<String, String> pull =
                    new HashMap<>(Map.of("consumerGroup", "reader", "topic", "fields", "queueId", "0"));
            pull.putAll(Map.of(
                    "queueOffset", "0", "maxMsgNums", "1", "sysFlag", "4", "subscription", "paid", "subVersion", "0"));
            ByteBuffer stored =
                    ByteBuffer.wrap(probe.ask(Command.request(11, pull)).body());
            assertThat(List.of(stored.getLong(40), stored.getInt(48), stored.getInt(52), stored.getInt(72)))
                    .as("born time, host and port; reconsume times")
                    .containsExactly(FakeRocketMq.BORN_MS, 0x7F000009, 4711, 2);
            assertThat(new String(stored.array(), UTF_8))
                    .contains(body, "UNIQ_KEY\1ID5", "KEYS\1k1 k2", "raftmq.dedupe-key\1d");
        }

        queue.special.put(6L, FakeRocketMq.stored(6, "plain", properties.replace("paid", "void"), false));
        migrate("verify").fails(1, "queue a:0 of topic fields differs: 2 messages");
    }

    @Test
    void twoMirrorsAndStaleCheckpointsCopyEachMessageOnceAmongDirectSends() throws Exception {
        FakeQueue queue = source.queue("race", "a:0").range(100, 200);
        migrate(ONCE).ok();
        send("race");
        queue.end = 2_000;
        // The rates give the two different batch sizes.
        List<Thread> mirrors = Stream.of("120KiB", "170KiB")
                .map(rate -> new Thread(() -> migrate("mirror --rate " + rate)))
                .toList();
        mirrors.forEach(Thread::start);
        try {
            for (int i = 0; i < 10; i++) {
                long end = queue.end += 100;
                Nodes.await(
                        "the mirrors catch up",
                        () -> client.admin()
                                .message(new TopicPartition("race", 0), end - 100)
                                .isPresent());
            }
        } finally {
            mirrors.forEach(Thread::interrupt);
            for (Thread mirror : mirrors) {
                mirror.join();
            }
        }
        send("race");
        checkpoints.set("race", 100, 0, 0);
        queue.end = 3_010;
        assertThat(migrate(ONCE).ok()).contains("copied 10 messages");
        List<String> expected = new ArrayList<>(numbers(100, 3_010));
        expected.add(2_900, "direct");
        expected.add(100, "direct");
        assertThat(bodies("race", 0)).isEqualTo(expected);
        migrate("verify").ok();

        source.groups.put("late", List.of());
        queue.offsets.put("late", 250L);
        migrate("group late").fails(1, "up to 50 others again");
        migrate("group late --allow-repeats").ok();
        assertThat(offset("late", "race", 0)).as("the first direct message").isEqualTo(100);
    }

    @Test
    void aPartitionThatHasForgottenTheProducerTakesANewEpoch() {
        FakeQueue queue = source.queue("idle", "a:0").range(40, 40);
        migrate(ONCE).ok();
        checkpoints.set("idle", 40, 40, 0);
        queue.end = 45;
        migrate(ONCE).ok();
        assertThat(bodies("idle", 0)).isEqualTo(numbers(40, 45));
    }

    @Test
    void aHoleOrACorruptMessageStopsOnlyItsQueue() throws Exception {
        FakeQueue holed = source.queue("orders", "a:0").range(0, 10);
        FakeQueue corrupt = source.queue("orders", "a:1");
        FakeQueue sound = source.queue("orders", "a:2");
        migrate(ONCE).ok();
        holed.range(15, 20);
        byte[] damaged = FakeRocketMq.stored(2, "body", "", false);
        damaged[88]++;
        corrupt.range(0, 4).special.put(2L, damaged);
        sound.end = 3;
        migrate(ONCE)
                .fails(
                        1,
                        "a:0 of topic orders has STOPPED: the source no longer has offsets 10 to 14",
                        "offset 2 cannot be copied");
        assertThat(List.of(bodies("orders", 0), bodies("orders", 1), bodies("orders", 2)))
                .containsExactly(numbers(0, 10), numbers(0, 2), numbers(0, 3));

        migrate(runbook("mirror .*--accept-loss")).fails(0, "offsets 10 to 14", "does not match its CRC");
        assertThat(bodies("orders", 1)).containsExactly("0", "1", "3");
        source.groups.put("holes", List.of());
        holed.offsets.put("holes", 17L);
        migrate("group holes").ok();
        migrate("verify").fails(0, "lacks 1 message that --accept-loss skipped");
        assertThat(bodies("orders", 0).get((int) offset("holes", "orders", 0))).isEqualTo("17");

        sound.end = 1;
        migrate(ONCE).fails(1, "ends at offset 1, but the mirror is at 3");
    }

    @Test
    void queuesKeepTheirPartitionsWhenABrokerIsDownOrQueuesAreAdded() {
        source.queue("grown", "a:0").range(0, 1);
        source.queue("grown", "b:0").range(10, 11);
        source.down.add("a");
        migrate(ONCE).ok();
        source.down.clear();
        source.queue("grown", "b:0").end++;
        migrate(ONCE).ok();
        assertThat(List.of(bodies("grown", 0), bodies("grown", 1))).containsExactly(numbers(10, 12), numbers(0, 1));
        source.down.add("a");
        migrate("verify").fails(3, "no master for broker a");
    }

    @Test
    void retentionHereIsNoticed() throws Exception {
        FakeQueue queue = source.queue("short", "a:0").range(0, 10);
        source.groups.put("slow", List.of());
        queue.offsets.put("slow", 5L);
        migrate(ONCE).ok();
        client.admin().alterTopic("short", 1, TopicSettings.defaults().withRetention(Duration.ofSeconds(1)));
        Nodes.await(
                "the copies expire",
                () -> client.admin().message(new TopicPartition("short", 0), 9).isEmpty());
        client.admin().alterTopic("short", 1, TopicSettings.defaults().withRetention(Duration.ofDays(1)));
        migrate("group slow").fails(1, "retention has removed copies");
        assertThat(migrate(ONCE).ok()).contains("copied 0 messages");
        checkpoints.set("short", 0, 0, 0);
        migrate(ONCE).fails(1, "may be copied twice");
        assertThat(migrate(ONCE + " --topic short --accept-loss").ok()).contains("copied 10 messages");
    }

    @Test
    void badInputIsRefused() throws Exception {
        source.queue("some", "a:0");
        cli("plan").fails(2, "--from");
        cli("plan --from nowhere").fails(2, "is not HOST:PORT");
        cli("plan --from " + source.address()).fails(1, "code 16", "--access-key");
        migrate("plan --topic other").fails(1, "no topic other");
        migrate("verify --group other").fails(1, "no group other");
        migrate("mirror --accept-loss").fails(2, "needs --topic");

        client.admin().createTopic("own", 1, TopicSettings.defaults());
        send("own");
        Path secret = Files.writeString(dir.resolve("own-secret"), RemotingProbe.secretOf("admin"));
        cli(ONCE + " --from " + rocketMqOf(gateway.node).brokerAddress() + " --access-key admin --secret-key-file "
                        + secret)
                .fails(2, "this RaftMQ cluster itself");
        assertThat(bodies("own", 0)).containsExactly("direct");
    }
}
