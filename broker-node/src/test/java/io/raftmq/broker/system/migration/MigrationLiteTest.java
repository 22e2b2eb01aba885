package io.raftmq.broker.system.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.raftmq.broker.fixture.GrpcProbe;
import io.raftmq.broker.fixture.GrpcRequests;
import io.raftmq.broker.fixture.Nodes;
import io.raftmq.broker.gateway.grpc.proto.Code;
import io.raftmq.broker.gateway.grpc.proto.LiteSubscriptionAction;
import io.raftmq.broker.tool.migrate.FakeRocketMq;
import io.raftmq.broker.tool.migrate.FakeRocketMq.FakeQueue;
import io.raftmq.client.LiteGroupSettings;
import io.raftmq.client.Message;
import io.raftmq.client.Producer;
import io.raftmq.client.wire.KeyedPartition;
import io.raftmq.meta.record.FeatureLevel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Migrates a parent of lite topics. A message's body begins with its lite topic's one-letter name. */
@Tag("cluster")
class MigrationLiteTest extends MigrationFixture {
    private int tests;
    private String topic;

    @BeforeEach
    void declare() throws Exception {
        Nodes.await("the feature level", () -> gateway.image().featureLevel() >= FeatureLevel.LITE);
        topic = "chat" + ++tests;
        source.attributes.put(topic, "'message.type':'LITE','lite.topic.expiration':'60'");
    }

    @Test
    void subscribersGetWhatTheyHadNotConsumedInOrder() throws Exception {
        add("a:1", "a0", "b0", "c0");
        add("a:0", "a1", "a2", "b1");
        add("a:1", "a3");
        add("b:0", "d0", "d1");
        source.queue(topic, "b:0").add("without a lite topic");
        bind("web", ",'lite.sub.model':'Exclusive','lite.sub.client.quota':'50','lite.sub.client.max.event.cnt':'9'");
        migrate("plan").fails(0, "lite.topic.expiration");
        migrate(ONCE).ok();
        assertThat(client.admin().hasLiteTopics(topic)).isTrue();
        migrate("verify").fails(1, "group web has not moved");

        add("a:0", "b2");
        lite("a").offsets.put("web", 2L);
        lite("b").offsets.put("web", 3L);
        source.liteQueue(topic, "b", "d").offsets.put("web", 1L);
        migrate("group web").fails(1, "let it catch up");
        migrate(ONCE).ok();
        migrate("group web --clients classic").fails(1, "gRPC");
        migrate("group web").ok();
        migrate("group web").fails(1, "--allow-repeats");
        add("a:0", "b3");
        migrate("verify").fails(1, "not copied yet");
        migrate(ONCE).ok();

        assertThat(client.admin().liteSettings("web"))
                .contains(new LiteGroupSettings(topic, false, true, false, false, 50));
        assertThat(drain("web", "a", "b", "c", "d")).containsExactly("a2", "a3", "b3", "c0", "d1");
        lite("b").range(0, 0).offsets.clear();
        assertThat(migrate("verify").ok()).contains("RocketMQ may be switched off");
        lite("c").offsets.put("web", 9L);
        migrate("verify").fails(1, "have changed at the source");
    }

    @Test
    void whatExpiredAtTheSourceIsNotDeliveredAgain() throws Exception {
        add("a:0", "c0", "a-old", "a-older", "b-old");
        lite("a").range(0, 0);
        lite("b").range(0, 0);
        add("a:0", "a0", "a1");
        bind("reused", "");
        lite("a").offsets.put("reused", 1L);
        migrate(ONCE).ok();
        migrate("group reused").ok();

        assertThat(drain("reused", "a", "b", "c")).containsExactly("a1", "c0");
    }

    @Test
    void aGroupStartsAtItsFirstUnconsumedMessageIfRepeatsAreAllowed() throws Exception {
        add("a:0", "a0", "b0");
        migrate(ONCE).ok();
        try (Producer producer = client.producer()) {
            producer.send(Message.builder(topic).liteTopic("a").body("direct").build());
        }
        add("a:0", "a1");
        migrate(ONCE).ok();
        bind("late", "");
        bind("all", ",'lite.sub.wildcard':'true'");
        source.groups.put("audit", List.of());
        lite("a").offsets.put("late", 2L);
        lite("a").offsets.put("all", 2L);
        source.queue(topic, "a:0").offsets.put("audit", 3L);

        for (String group : List.of("late", "all", "audit")) {
            migrate("group " + group).fails(1, "1 message again", "--allow-repeats");
            assertThat(client.admin().listGroups()).doesNotContain(group);
            migrate("group " + group + " --allow-repeats").ok();
        }

        assertThat(drain("late", "a")).containsExactly("direct", "a1");
        assertThat(client.admin().groupProgress("all", topic).get(0).lag()).isEqualTo(3);
        assertThat(offset("audit", topic, 0)).isEqualTo(2);
    }

    @Test
    void twoMirrorsAndALostCheckpointCopyEachMessageOnce() throws Exception {
        List<List<String>> expected = List.of(new ArrayList<>(), new ArrayList<>());
        source.queue(topic, "a:0");
        source.queue(topic, "a:1");
        migrate(ONCE).ok();
        for (int i = 0; i < 150; i++) {
            String name = Character.toString('a' + i % 7);
            add("a:" + i % 3, name + i);
            expected.get(KeyedPartition.of(name, 2)).add(name + i);
        }
        FutureTask<Run> other = new FutureTask<>(() -> migrate(ONCE + " --rate 16KiB"));
        new Thread(other).start();
        migrate(ONCE + " --rate 12KiB").ok();
        other.get().ok();
        checkpoints.erase(topic);
        migrate(ONCE).ok();

        assertThat(List.of(bodies(topic, 0), bodies(topic, 1))).isEqualTo(expected);
        migrate("verify").ok();
    }

    @Test
    void aGapAnInvalidNameOrAReplacedMessageStopsTheMirror() {
        add("a:0", "a0");
        migrate(ONCE).ok();
        add("a:0", "a1", "a2", "?", "a3");
        FakeQueue queue = source.queue(topic, "a:0").range(2, 5);
        migrate(ONCE).fails(1, "no longer has offsets 1 to 1", "--accept-loss");
        migrate(ONCE + " --accept-loss --topic " + topic).fails(0, "the name of a lite topic");
        assertThat(bodies(topic, 0)).containsExactly("a0", "a2", "a3");
        migrate("verify").fails(0, "lacks 1 message");

        queue.special.put(4L, FakeRocketMq.stored(4, "other", "", false));
        migrate(ONCE).fails(1, "lost messages that were copied");
        migrate("verify").fails(1, "differs");
    }

    @Test
    void aGroupDoesNotMoveWithoutCopiesThatItNeeds() throws Exception {
        add("a:0", "a0");
        migrate(ONCE).ok();
        add("a:0", "a1");
        migrate(ONCE).ok();
        trimFirstPartition(topic);
        bind("slow", "");
        migrate("group slow").fails(1, "retention has removed copies");

        lite("a").offsets.put("slow", 1L);
        migrate("group slow").ok();
        assertThat(drain("slow", "a")).containsExactly("a1");
    }

    @Test
    void aTopicThatIsMirroredByQueueStaysSo() {
        String attributes = source.attributes.remove(topic);
        add("a:0", "a0");
        migrate(ONCE).ok();
        source.attributes.put(topic, attributes);
        bind("bound", "");

        migrate(ONCE).fails(0, "their subscribers will not get the copies");
        migrate("group bound").fails(1, "mirror it again");
    }

    private void add(String queue, String... bodies) {
        for (String body : bodies) {
            source.addLite(topic, queue, body.substring(0, 1), body);
        }
    }

    private FakeQueue lite(String name) {
        return source.liteQueue(topic, "a", name);
    }

    private void bind(String group, String moreAttributes) {
        source.groups.put(group, List.of());
        source.attributes.put(group, "'lite.bind.topic':'" + topic + "'" + moreAttributes);
    }

    /** Subscribes to one lite topic after another, and consumes all that waits in it. */
    private List<String> drain(String group, String... names) throws Exception {
        GrpcRequests requests = new GrpcRequests(topic, group);
        List<String> bodies = new ArrayList<>();
        try (GrpcProbe probe = new GrpcProbe(gateway.node, null).as("admin")) {
            for (String name : names) {
                var sync =
                        requests.sync(LiteSubscriptionAction.PARTIAL_ADD, name).build();
                assertThat(probe.code("SyncLiteSubscription", sync)).isEqualTo(Code.OK);
                while (client.admin().describeLiteTopic(group, name).lag() > 0) {
                    for (var message : probe.receive(requests.receive())) {
                        assertThat(message.getSystemProperties().getLiteTopic()).isEqualTo(name);
                        bodies.add(message.getBody().toStringUtf8());
                        var ack = requests.ack(message.getSystemProperties().getReceiptHandle());
                        assertThat(probe.code("AckMessage", ack)).isEqualTo(Code.OK);
                    }
                }
            }
        }
        return bodies;
    }
}
