package io.raftmq.broker.system.tier;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.fixture.TierCluster;
import io.raftmq.broker.replica.runtime.LocalTrim;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.ProducerOptions;
import io.raftmq.client.TopicSettings;
import io.raftmq.store.GroupId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Objects are lost while their messages are still in the local logs. */
@Tag("cluster")
final class TierLastCopyTest {
    private static final TopicSettings AT_ONCE = TopicSettings.defaults().withLocalRetention(Duration.ofMillis(1));
    private static final int MESSAGES = 4;

    private static TierCluster tier;

    @BeforeAll
    static void start(@TempDir Path dir) throws Exception {
        tier = TierCluster.start(dir, 3, Map.of("tier.chunk.bytes", "4MiB", "tier.chunk.age", "1h"));
    }

    @AfterAll
    static void stop() {
        tier.close();
    }

    @ParameterizedTest
    @CsvSource({"missing, 100", "corrupt, 100", "missing, 300000", "truncated, 300000"})
    void localRetentionUploadsALostObjectAgain(String damage, int bytes) throws Exception {
        String topic = damage + bytes;
        GroupId id = upload(topic, bytes);
        Path object = tier.objects(topic).get(0);
        byte[] intact = Files.readAllBytes(object);
        switch (damage) {
            case "missing" -> Files.delete(object);
            case "corrupt" -> Files.write(object, new byte[intact.length]);
            default -> Files.write(object, Arrays.copyOf(intact, intact.length - 1));
        }

        tier.client().admin().alterTopic(topic, 0, AT_ONCE);
        tier.awaitArchived(topic);

        assertThat(holds(object, intact)).isTrue();
        assertThat(tier.cluster().fetchAll(id.topicUid())).hasSize(MESSAGES);
    }

    @Test
    void diskPressureUploadsALostObjectAgain() throws Exception {
        GroupId id = upload("pressed", 100);
        Files.delete(tier.objects("pressed").get(0));

        freeBelow(id, Long.MAX_VALUE);
        tier.awaitArchived("pressed");

        assertThat(tier.objects("pressed")).isNotEmpty();
        assertThat(tier.cluster().fetchAll(id.topicUid())).hasSize(MESSAGES);
    }

    @Test
    void whatTheScrubFindsIsRepairedBeforeTheLocalRetentionEnds() throws Exception {
        GroupId id = upload("scrubbed", 300_000);
        Path object = tier.objects("scrubbed").get(0);
        byte[] intact = Files.readAllBytes(object);
        Files.write(object, new byte[intact.length]);

        tier.client().admin().startScrub(tier.cluster().leaderOf(id.topicUid()), 1L << 32);

        Nodes.await("the repair", () -> holds(object, intact) && !isDamageReported());
    }

    @Test
    void theRestOfAnObjectThatCannotBeRebuiltStaysLocal() throws Exception {
        GroupId id = upload("partial", 100);
        long cut = tier.onLeader(
                id, machine -> machine.archive().liveChunks(0, 1).get(0).lastIndex() - 1);
        freeBelow(id, cut);
        Nodes.await(
                "the trim",
                () -> tier.nodes().stream()
                        .allMatch(node -> node.view()
                                .store()
                                .group(id)
                                .filter(group -> group.firstIndex() == cut)
                                .isPresent()));
        Path object = tier.objects("partial").get(0);
        Path away = Files.move(object, object.resolveSibling("away"));

        tier.client().admin().alterTopic("partial", 0, AT_ONCE);
        Nodes.await("the check", () -> isDamageReported() || localFrom(id) > cut);
        assertThat(localFrom(id)).isEqualTo(cut);

        Files.move(away, object);
        tier.awaitArchived("partial");
        assertThat(isDamageReported()).isFalse();
    }

    private static GroupId upload(String topic, int bytes) throws Exception {
        GroupId id = new GroupId(
                tier.createTopic(topic, 1, TopicSettings.defaults().withLocalRetention(Duration.ofDays(1))), 0);
        byte[] body = new byte[bytes];
        new Random(1).nextBytes(body);
        try (Producer producer =
                tier.client().producer(ProducerOptions.builder().build())) {
            for (int i = 0; i < MESSAGES; i++) {
                producer.send(Message.of(topic, body));
            }
        }
        Nodes.await("the upload", () -> {
            tier.nodes().forEach(node -> node.view().tier().uploadNow(id, MESSAGES));
            return tier.onLeader(id, machine -> machine.archive().archivedOffset() == MESSAGES);
        });
        return id;
    }

    private static void freeBelow(GroupId id, long index) throws Exception {
        Nodes.await("the request", () -> {
            tier.cluster()
                    .node(tier.cluster().leaderOf(id.topicUid()))
                    .view()
                    .partitions()
                    .get(id)
                    .whileLeading(new LocalTrim(index)::apply);
            return localFrom(id) > 0;
        });
    }

    private static long localFrom(GroupId id) throws Exception {
        return tier.onLeader(id, machine -> machine.archive().localFrom());
    }

    private static boolean holds(Path object, byte[] content) throws IOException {
        return Files.exists(object) && Arrays.equals(Files.readAllBytes(object), content);
    }

    private static boolean isDamageReported() {
        return tier.nodes().stream()
                .anyMatch(
                        node -> !node.view().counters().tier().damaged.recent().isEmpty());
    }
}
