package io.raftmq.broker.system.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.SingleNode;
import io.raftmq.broker.fixture.WireProbe;
import io.raftmq.client.FailureCode;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.RaftMqClient;
import io.raftmq.client.RaftMqException;
import io.raftmq.client.TopicPartition;
import io.raftmq.client.TopicSettings;
import io.raftmq.client.wire.ApiKey;
import io.raftmq.client.wire.ErrorCode;
import io.raftmq.client.wire.proto.AlterTopicRequest;
import io.raftmq.client.wire.proto.AlterTopicResponse;
import io.raftmq.client.wire.proto.CommitOffsetRequest;
import io.raftmq.client.wire.proto.CommitOffsetResponse;
import io.raftmq.client.wire.proto.ProduceResponse;
import io.raftmq.client.wire.proto.TopicSettingsChange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log at its bound: sends are refused for a while, everything else goes on, and nothing stops for good. */
@Tag("cluster")
class FullDiskTest {
    private static final int MIB = 1 << 20;
    private static final int REFUSALS = 50;
    private static final long FULL_FOR_NANOS = 5_000_000_000L;
    /** More than a segment holds. */
    private static final int FAR = 40;

    @TempDir
    Path dir;

    private final byte[] body = incompressible();

    @Test
    void refusesSendsServesTheRestAndIsBackOnceSpaceIsFreed() throws Exception {
        // No pressure trims before the log is full: what frees space is the operator, by a shorter retention.
        Map<String, String> settings = Map.of(
                "log.max.bytes", "96MiB",
                "disk.trim.percent", "100",
                "disk.refuse.percent", "100",
                "retention.check", "100ms");
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir.resolve("data"), settings))) {
            long uid = node.createTopic("t");
            int stored = fill(node, uid);
            assertThat(stored).isBetween(30, 96);
            assertThat(SingleNode.bodies(node.fetch(uid, stored - 1, 0))).containsExactly(body);
            commitOffset(node, uid, stored);
            node.createTopic("another");
            assertThat(node.node.view().host().quarantined()).isEmpty();

            AlterTopicRequest shorter = AlterTopicRequest.newBuilder()
                    .setName("t")
                    .setChange(TopicSettingsChange.newBuilder().setRetentionBytes(4 * MIB))
                    .build();
            node.ask(ApiKey.ALTER_TOPIC, shorter).as(AlterTopicResponse.parser());
            Nodes.await("sends are taken again", () -> !node.send(uid, body).failed());
        }
    }

    /** Otherwise a classic consumer could not commit past a message that fails, and nothing after it would count as consumed. */
    @Test
    void aFullNodeStillTakesRetriesAndDeadLetters() throws Exception {
        Map<String, String> settings =
                Map.of("log.max.bytes", "96MiB", "disk.trim.percent", "1", "disk.refuse.percent", "1");
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir.resolve("data"), settings))) {
            Nodes.await("the node is full", () -> node.node.view().disk().refusesSends());

            assertThat(node.send(node.createTopic("t"), body).code()).isEqualTo(ErrorCode.DISK_FULL);
            assertThat(node.send(node.createTopic("%RETRY%g"), body).failed()).isFalse();
            assertThat(node.send(node.createTopic("%DEAD%g"), body).failed()).isFalse();
        }
    }

    @Test
    void deadLettersStayProtectedWhenTheirGroupNoLongerSubscribes() throws Exception {
        try (SingleNode node = startPressed();
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort())) {
            client.admin().createTopic("orders", 1, TopicSettings.defaults().withRetention(Duration.ofMillis(-1)));
            long dead = node.createTopic("%DEAD%departed");
            assertThat(node.send(dead, body).failed()).isFalse();
            assertThat(node.send(dead, body).failed()).isFalse();

            sendPastTheBound(node, node.createTopic("t"));

            assertThat(node.offsets(dead).getLogStartOffset()).isZero();
        }
    }

    @Test
    void underPressureTheOldestMessagesGoAndSendsGoOn() throws Exception {
        try (SingleNode node = startPressed()) {
            long uid = node.createTopic("t");
            sendPastTheBound(node, uid);
            assertThat(node.offsets(uid).getLogStartOffset()).isBetween(50L, 149L);
            assertThat(node.node.view().store().stats().logBytes()).isLessThanOrEqualTo(128 * MIB);
        }
    }

    @Test
    void messagesThatAreNotDueYetInTheOldestSegmentsKeepNobodyFromSending() throws Exception {
        try (SingleNode node = startPressed();
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort());
                Producer producer = client.producer(ProducerOptions.defaults())) {
            node.createTopic("far");
            Message far =
                    Message.builder("far").body(body).delay(Duration.ofHours(1)).build();
            for (int i = 0; i < FAR; i++) {
                producer.send(far);
            }
            sendPastTheBound(node, node.createTopic("t"));
            assertThat(client.admin().timers(new TopicPartition("far", 0), null, 1_000))
                    .hasSize(FAR);
        }
    }

    @Test
    void onAShortDiskAFloodOfTimersIsRefusedAtOnceAndAlone() throws Exception {
        Map<String, String> settings =
                Map.of("log.max.bytes", "256MiB", "disk.trim.percent", "1", "disk.refuse.percent", "100");
        try (SingleNode node = SingleNode.start(Nodes.config(1, dir.resolve("data"), settings));
                RaftMqClient client = RaftMqClient.connect("127.0.0.1:" + node.node.clientPort());
                Producer producer = client.producer(ProducerOptions.defaults())) {
            node.createTopic("flood");
            node.createTopic("modest");
            Duration hour = Duration.ofHours(1);
            AtomicInteger sent = new AtomicInteger();
            Nodes.await("timers are refused", () -> {
                try {
                    producer.send(Message.builder("flood")
                            .body(sent.getAndIncrement() < 10 ? body : new byte[1])
                            .delay(hour)
                            .build());
                    return false;
                } catch (RaftMqException e) {
                    assertThat(e.code()).isEqualTo(FailureCode.DISK_FULL);
                    assertThat(e.retryable()).isTrue();
                    assertThat(e)
                            .hasMessageContaining("delayed messages")
                            .hasMessageNotContaining("did not acknowledge");
                    return true;
                }
            });
            var refused = producer.sendAsync(
                    Message.builder("flood").body("late").delay(hour).build());
            producer.send(Message.builder("flood").body("keyed").dedupeKey("a").build());
            producer.send(Message.builder("modest").body("timed").delay(hour).build());
            assertThat(refused.handle((receipt, thrown) -> thrown).get()).hasMessageContaining("delayed messages");
        }
    }

    /** A node that lets go of messages only because its log is nearly full. */
    private SingleNode startPressed() throws Exception {
        Map<String, String> settings = Map.of(
                "log.max.bytes", "128MiB",
                "retention.check", "1h");
        return SingleNode.start(Nodes.config(1, dir.resolve("data"), settings));
    }

    private static byte[] incompressible() {
        byte[] bytes = new byte[MIB];
        new Random(5).nextBytes(bytes);
        return bytes;
    }

    private void sendPastTheBound(SingleNode node, long uid) throws Exception {
        for (int i = 0; i < 150; i++) {
            long expected = i;
            Nodes.await("message " + i + " is stored", () -> {
                WireProbe.Reply reply = node.send(uid, body);
                if (reply.failed()) {
                    assertThat(reply.code()).isEqualTo(ErrorCode.DISK_FULL);
                    Thread.sleep(reply.failure().getRetryAfterMs());
                    return false;
                }
                assertThat(reply.as(ProduceResponse.parser()).getBaseOffset()).isEqualTo(expected);
                return true;
            });
        }
    }

    /** Sends until nothing was taken for many sends and some looks at the disk; answers how many were stored. */
    private int fill(SingleNode node, long uid) throws Exception {
        int stored = 0;
        int refused = 0;
        long refusedSince = 0;
        while (refused < REFUSALS || System.nanoTime() - refusedSince < FULL_FOR_NANOS) {
            WireProbe.Reply reply = node.send(uid, body);
            if (reply.failed()) {
                assertThat(reply.code()).isEqualTo(ErrorCode.DISK_FULL);
                assertThat(reply.failure().getRetryAfterMs()).isPositive();
                refusedSince = refused++ == 0 ? System.nanoTime() : refusedSince;
                Thread.sleep(100);
            } else {
                stored++;
                refused = 0;
            }
        }
        return stored;
    }

    private static void commitOffset(SingleNode node, long uid, long offset) throws Exception {
        CommitOffsetRequest commit = CommitOffsetRequest.newBuilder()
                .setGroup("g")
                .setTopicUid(uid)
                .setOffset(offset)
                .build();
        node.ask(ApiKey.COMMIT_OFFSET, commit).as(CommitOffsetResponse.parser());
    }
}
